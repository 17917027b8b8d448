using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api.Lists;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>An API error. The client receives it as a Status object with a code, a reason and causes.</summary>
internal sealed class ApiException : Exception
{
    private readonly string _reason;
    private readonly JsonObject? _details;
    private readonly string? _continue;

    private ApiException(int code, string reason, string message, JsonObject? details = null, string? @continue = null)
        : base(message)
    {
        Code = code;
        _reason = reason;
        _details = details;
        _continue = @continue;
    }

    public int Code { get; }

    public JsonObject ToStatus()
    {
        var status = new JsonObject
        {
            ["kind"] = "Status",
            ["apiVersion"] = "v1",
            ["metadata"] = _continue is null ? [] : new JsonObject { ["continue"] = _continue },
            ["status"] = "Failure",
            ["message"] = Message,
            ["reason"] = _reason,
        };
        if (_details is not null)
        {
            status["details"] = _details.DeepClone();
        }

        status["code"] = Code;
        return status;
    }

    public static ApiException NotFound(ResourceKind kind, string name) =>
        new(404, "NotFound", $"{kind.Qualified} \"{name}\" not found", Details(kind, name));

    public static ApiException NoSuchPath() => new(404, "NotFound", "the server could not find the requested resource", []);

    public static ApiException AlreadyExists(ResourceKind kind, string name) =>
        new(409, "AlreadyExists", $"{kind.Qualified} \"{name}\" already exists", Details(kind, name));

    public static ApiException Conflict(ResourceKind kind, string name, string reason) =>
        new(409, "Conflict", $"Operation cannot be fulfilled on {kind.Qualified} \"{name}\": {reason}", Details(kind, name));

    public static ApiException ApplyConflict(string message, JsonArray causes) =>
        new(409, "Conflict", message, new JsonObject { ["causes"] = causes });

    public static ApiException Modified(ResourceKind kind, string name) =>
        Conflict(kind, name, "the object has been modified; please apply your changes to the latest version and try again");

    public static ApiException Invalid(ResourceKind kind, string name, IReadOnlyList<InvalidField> errors)
    {
        var details = Details(kind, name);
        details["kind"] = kind.Kind;
        details["causes"] = new JsonArray([
            .. errors.Select(error => new JsonObject
            {
                ["reason"] = error.Reason,
                ["message"] = error.Message,
                ["field"] = error.Field,
            }),
        ]);
        var summary =
            errors.Count == 1
                ? $"{errors[0].Field}: {errors[0].Message}"
                : "[" + string.Join(", ", errors.Select(error => $"{error.Field}: {error.Message}")) + "]";
        var qualified = kind.Group.Length == 0 ? kind.Kind : $"{kind.Kind}.{kind.Group}";
        return new(422, "Invalid", $"{qualified} \"{name}\" is invalid: {summary}", details);
    }

    public static ApiException InvalidOptions(string message) => new(422, "Invalid", message);

    public static ApiException BadRequest(string message) => new(400, "BadRequest", message);

    public static ApiException Unauthorized() => new(401, "Unauthorized", "Unauthorized");

    public static ApiException Forbidden(ResourceKind kind, string name, string reason) =>
        new(403, "Forbidden", $"{kind.Qualified} \"{name}\" is forbidden: {reason}", Details(kind, name));

    /// <param name="resource">The resource, including any subresource.</param>
    public static ApiException Forbidden(string user, string verb, string group, string resource, string ns, string name) =>
        new(
            403,
            "Forbidden",
            $"{resource.Split('/')[0]}{(group.Length > 0 ? "." : "")}{group}{(name.Length > 0 ? $" \"{name}\"" : "")} is "
                + $"forbidden: User \"{user}\" cannot {verb} "
                + $"resource \"{resource}\" in API group \"{group}\" "
                + $"{(ns.Length > 0 ? $"in the namespace \"{ns}\"" : "at the cluster scope")}"
        );

    public static ApiException MethodNotAllowed() =>
        new(405, "MethodNotAllowed", "the server does not allow this method on the requested resource", []);

    public static ApiException Expired(long requested, long oldest) =>
        new(410, "Expired", $"too old resource version: {requested} ({oldest})");

    /// <param name="rest">A token that lets the client fetch the remaining pages at the current revision instead of listing again.</param>
    public static ApiException PagesExpired(ContinueToken rest) =>
        new(
            410,
            "Expired",
            "The provided continue parameter is too old to display a consistent list result. You can start a new list without "
                + "the continue parameter, or use the continue token in this response to retrieve "
                + "the remainder of the results. Continuing with the provided token results in an inconsistent list - objects "
                + "that were created, modified, or deleted between the time the first chunk was "
                + "returned and now may show up in the list.",
            @continue: rest.ToString()
        );

    public static ApiException NotAcceptable(string reason) => new(406, "NotAcceptable", reason);

    public static ApiException TooLarge(int limit) => TooLarge($"limit is {limit}");

    public static ApiException TooLarge(string reason) => new(413, "RequestEntityTooLarge", $"Request entity too large: {reason}");

    public static ApiException UnsupportedMediaType(string accepted) =>
        new(415, "UnsupportedMediaType", $"the body of the request was in an unknown format - accepted media types include: {accepted}");

    public static ApiException DisruptionBudget(string pdb, long healthy, long desired) =>
        new(
            429,
            "TooManyRequests",
            "Cannot evict pod as it would violate the pod's disruption budget.",
            new JsonObject
            {
                ["causes"] = new JsonArray(
                    new JsonObject
                    {
                        ["reason"] = "DisruptionBudget",
                        ["message"] = $"The disruption budget {pdb} needs {desired} healthy pods and has {healthy} currently",
                    }
                ),
            }
        );

    public static ApiException InternalError(Exception exception) =>
        new(500, "InternalError", $"Internal error occurred: {exception.Message}");

    public static ApiException TooNew(long requested, long current) =>
        new(
            504,
            "Timeout",
            $"Timeout: Too large resource version: {requested}, current: {current}",
            new JsonObject
            {
                ["causes"] = new JsonArray(
                    new JsonObject { ["reason"] = "ResourceVersionTooLarge", ["message"] = "Too large resource version" }
                ),
                ["retryAfterSeconds"] = 1,
            }
        );

    /// <summary>
    /// Reports a Kubernetes feature that the sandbox lacks. The sandbox rejects such requests instead of implementing them partially.
    /// </summary>
    public static ApiException NotImplemented(string feature) => new(501, "NotImplemented", DescribeUnsupported(feature));

    /// <summary>Reports a missing feature with status 404, for clients that probe for optional resources.</summary>
    public static ApiException NotServed(string feature) => new(404, "NotFound", DescribeUnsupported(feature), []);

    private static string DescribeUnsupported(string feature) =>
        $"the sandbox's API server does not support {feature}. Use a real cluster instead";

    private static JsonObject Details(ResourceKind kind, string name)
    {
        var details = new JsonObject { ["name"] = name };
        if (kind.Group.Length > 0)
        {
            details["group"] = kind.Group;
        }

        details["kind"] = kind.Plural;
        return details;
    }
}

/// <param name="Reason">The cause type, such as FieldValueInvalid, FieldValueRequired or FieldValueForbidden.</param>
internal sealed record InvalidField(string Field, string Reason, string Message)
{
    public static InvalidField Value(string field, string? value, string reason) =>
        new(field, "FieldValueInvalid", $"Invalid value: \"{value}\": {reason}");

    public static InvalidField Required(string field, string reason = "") =>
        new(field, "FieldValueRequired", reason.Length == 0 ? "Required value" : $"Required value: {reason}");

    public static InvalidField Duplicate(string field, string value) => new(field, "FieldValueDuplicate", $"Duplicate value: \"{value}\"");

    public static InvalidField TooLong(string field, int maxBytes) =>
        new(field, "FieldValueTooLong", $"Too long: may not be more than {maxBytes} bytes");

    public static InvalidField Forbidden(string field, string reason) => new(field, "FieldValueForbidden", $"Forbidden: {reason}");
}
