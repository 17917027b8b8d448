using System.Globalization;
using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api.Access;
using GitOpsOperator.Sandbox.Api.Definitions;
using GitOpsOperator.Sandbox.Api.Lists;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Sandbox.Api.Http;

/// <summary>Dispatches each request to an API verb based on its HTTP method and path.</summary>
internal sealed partial class ApiHandler(Store store, ServedKinds kinds, ServiceAccountTokens tokens, ApiServerOptions options)
{
    private readonly Discovery _discovery = new(kinds);
    private readonly Writes _writes = new(store, options.Time);
    private readonly Deletions _deletions = new(store, options.Time);
    private readonly WatchStream _watches = new(store, options);
    private readonly PodSubresources _pods = new(store, new Deletions(store, options.Time), options.Time);

    /// <summary>The nodes' containers, or null if no node is connected.</summary>
    public IContainers? Containers { get; set; }

    public async Task HandleAsync(HttpContext context)
    {
        var request = context.Request;
        var response = context.Response;
        var cancellationToken = context.RequestAborted;
        try
        {
            if (await _discovery.TryRespondAsync(request, response, cancellationToken))
            {
                return;
            }

            await DispatchRequestAsync(ApiRequest.Parse(request, kinds), response, cancellationToken);
        }
        catch (ApiException error) when (!response.HasStarted)
        {
            await Bodies.WriteAsync(response, error.Code, error.ToStatus(), cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The client disconnected or the server is stopping, so a response cannot be sent.
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // Log the internal error, and return it as a Status object that the client can parse.
            LogFault(options.Logger, error, request.Method, request.Path);
            if (response.HasStarted)
            {
                throw;
            }

            await Bodies.WriteAsync(response, 500, ApiException.InternalError(error).ToStatus(), cancellationToken);
        }
    }

    private Task DispatchRequestAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken) =>
        (request.Http.Method, request.Subresource) switch
        {
            ("GET", "") when request.IsWatch => _watches.ServeAsync(request, response, cancellationToken),
            ("GET", "") when request.IsCollection => ListAsync(request, response, cancellationToken),
            ("GET", "") => GetAsync(request, response, cancellationToken),
            ("GET", "status") when request.Kind.HasStatus => GetAsync(request, response, cancellationToken),
            ("POST", "") when request.IsCollection => CreateAsync(request, response, cancellationToken),
            ("PUT", "") when !request.IsCollection => UpdateAsync(request, response, cancellationToken),
            ("PUT", "status") when request.Kind.HasStatus => UpdateAsync(request, response, cancellationToken),
            ("PATCH", "") when !request.IsCollection => PatchAsync(request, response, cancellationToken),
            ("PATCH", "status") when request.Kind.HasStatus => PatchAsync(request, response, cancellationToken),
            ("DELETE", "") when !request.IsCollection => DeleteAsync(request, response, cancellationToken),
            ("GET" or "PUT" or "PATCH", "scale") when request.Kind.ScaleField is not null => ScaleAsync(
                request,
                response,
                cancellationToken
            ),
            ("POST", "eviction") when request.Kind.IsPod => EvictAsync(request, response, cancellationToken),
            ("GET" or "POST", "exec") when request.Kind.IsPod => ExecAsync(request, cancellationToken),
            ("GET", "log") when request.Kind.IsPod => LogAsync(request, response, cancellationToken),
            ("GET" or "POST", "portforward") when request.Kind.IsPod => PortForwardAsync(request, cancellationToken),
            ("POST", "token") when request.Kind.Kind == "ServiceAccount" => TokenAsync(request, response, cancellationToken),
            ("POST", "binding") when request.Kind.IsPod => BindAsync(request, response, cancellationToken),
            (_, "") => throw ApiException.MethodNotAllowed(),
            (_, "status") when !request.Kind.HasStatus => throw ApiException.NoSuchPath(),
            _ => throw ApiException.NotImplemented($"{request.Http.Method} of {request.Kind.Plural}/{request.Subresource}"),
        };

    [LoggerMessage(Level = LogLevel.Error, Message = "{Method} {Path} failed")]
    private static partial void LogFault(ILogger logger, Exception fault, string method, string path);

    private StoredObject Existing(ApiRequest request) =>
        store.Get(request.Kind, request.NamespaceOrNone, request.Name!) ?? throw ApiException.NotFound(request.Kind, request.Name!);

    private Task GetAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken) =>
        Bodies.WriteAsync(
            response,
            200,
            Representation.OfOne(request.Http, options.Time).SerializeObject(Existing(request)),
            cancellationToken
        );

    private Task ListAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken)
    {
        var representation = Representation.OfList(request.Http, options.Time);
        return Bodies.WriteAsync(
            response,
            200,
            representation.List(request.Kind, ListPage.Of(store, ListQuery.Of(request))),
            cancellationToken
        );
    }

    private async Task CreateAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken)
    {
        var body = await Bodies.ReadObjectAsync(request.Http, options.MaxBodyBytes, cancellationToken);
        var ns = request.Namespace
            ?? (request.Kind.Namespaced ? throw ApiException.BadRequest("a namespace is needed to create this kind") : "");
        await RespondAsync(request, response, _writes.Create(request.Kind, ns, body, request.WriteOptions()), cancellationToken);
    }

    private async Task UpdateAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken)
    {
        var body = await Bodies.ReadObjectAsync(request.Http, options.MaxBodyBytes, cancellationToken);
        var result = _writes.Update(request.Kind, request.NamespaceOrNone, request.Name!, body, request.WriteOptions(request.Subresource));
        await RespondAsync(request, response, result, cancellationToken);
    }

    private async Task PatchAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken)
    {
        var type = Bodies.MediaType(request.Http);
        var bytes = await Bodies.ReadAsync(request.Http, options.MaxBodyBytes, cancellationToken);
        var body = Json.Parse(bytes);
        var write = request.WriteOptions(request.Subresource);
        if (type == "application/apply-patch+yaml")
        {
            RequestBody.CheckYaml(bytes);
            if (request.Query("fieldManager") is not { Length: > 0 })
            {
                throw ApiException.InvalidOptions(
                    "PatchOptions.meta.k8s.io \"\" is invalid: fieldManager: Required value: is required for apply patch"
                );
            }

            await RespondAsync(
                request,
                response,
                _writes.Apply(request.Kind, request.NamespaceOrNone, request.Name!, body, write),
                cancellationToken
            );
            return;
        }

        if (write.Force)
        {
            throw ApiException.InvalidOptions(
                "PatchOptions.meta.k8s.io \"\" is invalid: force: Forbidden: may not be specified for non-apply patch"
            );
        }

        var change = Patches.Change(type, body, request.Kind);
        await RespondAsync(
            request,
            response,
            _writes.Patch(request.Kind, request.NamespaceOrNone, request.Name!, change, write),
            cancellationToken
        );
    }

    private async Task DeleteAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken)
    {
        var delete = DeleteOptions.From(
            await Bodies.ReadOptionalAsync(request.Http, options.MaxBodyBytes, cancellationToken),
            request.Query
        );
        var (last, isDeleted) = _deletions.Delete(request.Kind, request.NamespaceOrNone, request.Name!, delete);
        var showsObject =
            !isDeleted || last.Kind.Kind is "Pod" or "PersistentVolumeClaim" or "PersistentVolume" or "Service" or "ServiceAccount";
        if (showsObject)
        {
            await Bodies.WriteAsync(
                response,
                200,
                Representation.OfOne(request.Http, options.Time).SerializeObject(last),
                cancellationToken
            );
            return;
        }

        var details = new JsonObject
        {
            ["name"] = last.Name,
            ["kind"] = last.Kind.Plural,
            ["uid"] = last.Uid,
        };
        if (last.Kind.Group.Length > 0)
        {
            details["group"] = last.Kind.Group;
        }

        await Bodies.WriteAsync(response, 200, Success(200, details), cancellationToken);
    }

    private async Task ScaleAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken)
    {
        if (request.Http.Method == "GET")
        {
            await Bodies.WriteAsync(response, 200, Scale.Of(Existing(request)), cancellationToken);
            return;
        }

        var write = request.WriteOptions("scale");
        Func<JsonObject, JsonNode> change;
        if (request.Http.Method == "PUT")
        {
            var scale = await Bodies.ReadObjectAsync(request.Http, options.MaxBodyBytes, cancellationToken);
            change = _ => scale.DeepClone();
        }
        else
        {
            change = Scale.Change(
                Bodies.MediaType(request.Http),
                Json.Parse(await Bodies.ReadAsync(request.Http, options.MaxBodyBytes, cancellationToken))
            );
        }

        var result = _writes.Patch(
            request.Kind,
            request.NamespaceOrNone,
            request.Name!,
            node => Scale.Laid(request.Kind, node, change),
            write
        );
        await Bodies.WriteAsync(response, 200, Scale.Of(result.Object), cancellationToken);
    }

    private async Task EvictAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken)
    {
        var body = await Bodies.ReadObjectAsync(request.Http, options.MaxBodyBytes, cancellationToken);
        _pods.Evict(request.NamespaceOrNone, request.Name!, DeleteOptions.From(body["deleteOptions"], request.Query));
        await Bodies.WriteAsync(response, 201, Success(201, null), cancellationToken);
    }

    private Task ExecAsync(ApiRequest request, CancellationToken cancellationToken)
    {
        _ = Existing(request);
        return ExecStream.ServeAsync(
            Containers ?? throw ApiException.NotImplemented("pods/exec without a node"),
            request,
            cancellationToken
        );
    }

    private Task LogAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken)
    {
        // As in Kubernetes, the log of an unscheduled pod is empty.
        return Existing(request).Fields["spec.nodeName"].Length == 0
            ? Task.CompletedTask
            : LogStream.ServeAsync(
                Containers ?? throw ApiException.NotImplemented("pods/log without a node"),
                request,
                response,
                options.Time,
                cancellationToken
            );
    }

    private Task PortForwardAsync(ApiRequest request, CancellationToken cancellationToken)
    {
        _ = Existing(request);
        return PortChannels.ServeAsync(
            Containers ?? throw ApiException.NotImplemented("pods/portforward without a node"),
            request,
            cancellationToken
        );
    }

    private async Task BindAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken)
    {
        var body = await Bodies.ReadObjectAsync(request.Http, options.MaxBodyBytes, cancellationToken);
        _pods.Bind(request.NamespaceOrNone, request.Name!, body, ApiRequest.IsDryRun(request.Query("dryRun")));
        await Bodies.WriteAsync(response, 201, Success(201, null), cancellationToken);
    }

    /// <summary>Issues a service account token, as for <c>kubectl create token</c>. The token grants only the account's roles.</summary>
    private async Task TokenAsync(ApiRequest request, HttpResponse response, CancellationToken cancellationToken)
    {
        var body = await Bodies.ReadObjectAsync(request.Http, options.MaxBodyBytes, cancellationToken);
        var account = Existing(request);
        body["status"] = new JsonObject
        {
            ["token"] = tokens.Issue(new(account.Namespace, account.Name)),
            ["expirationTimestamp"] = options
                .Time.GetUtcNow()
                .AddYears(1)
                .ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
        };
        await Bodies.WriteAsync(response, 201, body, cancellationToken);
    }

    private async Task RespondAsync(ApiRequest request, HttpResponse response, WriteResult result, CancellationToken cancellationToken)
    {
        foreach (var warning in result.Warnings)
        {
            response.Headers.Append(
                "Warning",
                string.Create(CultureInfo.InvariantCulture, $"299 - \"{warning.Replace("\"", "\\\"", StringComparison.Ordinal)}\"")
            );
        }

        await Bodies.WriteAsync(
            response,
            result.Created ? 201 : 200,
            Representation.OfOne(request.Http, options.Time).SerializeObject(result.Object),
            cancellationToken
        );
    }

    private static JsonObject Success(int code, JsonObject? details)
    {
        var status = new JsonObject
        {
            ["kind"] = "Status",
            ["apiVersion"] = "v1",
            ["metadata"] = new JsonObject(),
            ["status"] = "Success",
        };
        if (details is not null)
        {
            status["details"] = details;
        }
        else
        {
            status["code"] = code;
        }

        return status;
    }
}
