using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api.Fields;

/// <summary>
/// Implements server-side apply: conflict detection, forced ownership, and removal of fields that the manager no longer applies.
/// </summary>
internal static class ServerSideApply
{
    /// <summary>
    /// Returns the live object merged with the applied configuration, and updates the ownership in <paramref name="managed"/>.
    /// </summary>
    public static JsonObject Over(
        JsonObject live,
        JsonObject applied,
        FieldManager manager,
        ManagedFields managed,
        Schema.Struct schema,
        bool force,
        string now
    )
    {
        var appliedFields = ManagedFields.Owned(applied);
        var desiredSet = FieldSet.Of(appliedFields, schema);
        var merged = FieldMerge.Merge(live, appliedFields, schema).AsObject();

        var old = ManagedFields.Owned(live);
        var after = ManagedFields.Owned(merged);
        var changed = FieldSet.Of(after, schema).Minus(FieldSet.Of(old, schema)).Union(FieldSet.Modified(old, after, schema));
        var conflicts = managed.Conflicts(manager, changed);
        if (conflicts.Count > 0 && !force)
        {
            throw CreateConflict(conflicts);
        }

        managed.TakeFromOthers(manager, changed, now);
        var abandoned = managed[manager].Minus(desiredSet);
        var kept = desiredSet.Union(managed.OwnedByOthers(manager));
        managed.Set(manager, desiredSet, now);
        return abandoned.IsEmpty ? merged : FieldMerge.Remove(merged, schema, abandoned, kept)!.AsObject();
    }

    private static ApiException CreateConflict(IReadOnlyList<(FieldManager Manager, FieldSet Fields)> conflicts)
    {
        var causes = new JsonArray();
        var messages = new List<string>();
        foreach (var (manager, fields) in conflicts)
        {
            var by =
                $"\"{manager.Name}\""
                + (manager.Subresource.Length > 0 ? $" with subresource \"{manager.Subresource}\"" : "")
                + $" using {manager.ApiVersion}";
            var paths = fields.Paths().ToList();
            foreach (var path in paths)
            {
                causes.Add(
                    new JsonObject
                    {
                        ["reason"] = "FieldManagerConflict",
                        ["message"] = $"conflict with {by}",
                        ["field"] = path,
                    }
                );
            }

            messages.Add(paths.Count == 1 ? $"conflict with {by}: {paths[0]}" : $"conflicts with {by}:\n- {string.Join("\n- ", paths)}");
        }

        return ApiException.ApplyConflict(
            $"Apply failed with {causes.Count} conflict{(causes.Count == 1 ? "" : "s")}: {string.Join("\n", messages)}",
            causes
        );
    }
}
