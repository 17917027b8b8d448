using System.Globalization;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api.Lists;

/// <summary>A complete list, or one page of a list.</summary>
/// <param name="Revision">The revision at which the list was read.</param>
/// <param name="Next">The token for the next page, or null on the last page.</param>
/// <param name="Remaining">The number of objects after this page. It is null on the last page, and if the request has a selector.</param>
internal sealed record ListPage(IReadOnlyList<StoredObject> Objects, long Revision, ContinueToken? Next = null, int? Remaining = null)
{
    /// <summary>Returns the metadata of the list response.</summary>
    public JsonObject Metadata()
    {
        var metadata = new JsonObject { ["resourceVersion"] = Revision.ToString(CultureInfo.InvariantCulture) };
        if (Next is { } next)
        {
            metadata["continue"] = next.ToString();
        }

        if (Remaining is { } remaining)
        {
            metadata["remainingItemCount"] = remaining;
        }

        return metadata;
    }

    /// <exception cref="ApiException">
    /// 410 if the requested revision was compacted. 504 if it is newer than the current revision.
    /// </exception>
    public static ListPage Of(Store store, ListQuery query)
    {
        var token = query.Continue;
        var (objects, revision) = store.List(query.Kind, query.Namespace, GetRequestedRevision(store, query));
        var left = objects
            .Where(stored => token is null || Store.Compare((stored.Namespace, stored.Name), token.Value.After) > 0)
            .Where(query.Selection.Matches)
            .ToList();
        if (query.Limit is not { } limit || left.Count <= limit)
        {
            return new(left, revision);
        }

        var page = left[..limit];
        var next = new ContinueToken(revision, (page[^1].Namespace, page[^1].Name));
        return new(page, revision, next, query.Selection == Selection.All ? left.Count - limit : null);
    }

    /// <summary>Returns the revision to list at, or null for the current revision.</summary>
    private static long? GetRequestedRevision(Store store, ListQuery query)
    {
        var current = store.Revision;
        var oldest = store.Compacted;
        if (query.Continue is { } token)
        {
            return token.Revision switch
            {
                ContinueToken.Latest => null,
                var requested when requested < oldest => throw ApiException.PagesExpired(token with { Revision = ContinueToken.Latest }),
                var requested when requested > current => throw ApiException.BadRequest(
                    "continue key is not valid: it was given by another server"
                ),
                var requested => requested,
            };
        }

        if (query.ResourceVersion > current)
        {
            throw ApiException.TooNew(query.ResourceVersion.Value, current);
        }

        if (!query.Exact)
        {
            return null;
        }

        return query.ResourceVersion < oldest ? throw ApiException.Expired(query.ResourceVersion.Value, oldest + 1) : query.ResourceVersion;
    }
}
