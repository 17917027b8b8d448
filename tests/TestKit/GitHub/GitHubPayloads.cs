namespace GitOpsOperator.TestKit.GitHub;

/// <summary>Builds API objects from the examples in GitHub's published description.</summary>
internal sealed class GitHubPayloads(OpenApiDescription description)
{
    public JsonObject PullRequest(int number, string head, string author, bool fork, string target)
    {
        var pull = (JsonObject)JsonNode.Parse(description.Example("pull-request").GetRawText())!;
        pull["number"] = number;
        pull["state"] = "open";
        pull["locked"] = false;
        pull["merged"] = false;
        pull["merged_at"] = null;
        pull["merge_commit_sha"] = new string('0', 40);
        pull["user"]!["login"] = author;
        pull["head"]!["sha"] = head;
        pull["head"]!["repo"]!["id"] = fork ? 2 : 1;
        pull["base"]!["repo"]!["id"] = 1;
        pull["base"]!["ref"] = target;

        // The published example itself lacks fields here that the published schema requires.
        pull["requested_teams"] = new JsonArray();
        return pull;
    }

    public JsonObject GitRef(string name, string commit)
    {
        var reference = (JsonObject)JsonNode.Parse(description.Example("git-ref-items").EnumerateArray().First().GetRawText())!;
        reference["ref"] = name;
        reference["object"]!["sha"] = commit;
        return reference;
    }

    public JsonObject User(string login)
    {
        var user = (JsonObject)JsonNode.Parse(description.Example("issue-comment").GetProperty("user").GetRawText())!;
        user["login"] = login;
        (user["name"], user["company"], user["blog"], user["location"], user["email"], user["hireable"], user["bio"]) = (
            "Bot",
            null,
            "",
            null,
            null,
            null,
            null
        );
        (user["public_repos"], user["public_gists"], user["followers"], user["following"]) = (0, 0, 0, 0);
        (user["created_at"], user["updated_at"], user["user_view_type"]) = ("2020-01-01T00:00:00Z", "2020-01-01T00:00:00Z", "public");
        return user;
    }

    /// <summary>Returns a pull request in the shorter form that lists use.</summary>
    public JsonObject Summarize(JsonObject pull)
    {
        var simple = (JsonObject)JsonNode.Parse(description.Example("pull-request-simple-items").EnumerateArray().First().GetRawText())!;
        foreach (
            var name in (string[])["number", "state", "merged_at", "merge_commit_sha", "user", "head", "base", "requested_teams", "locked"]
        )
        {
            simple[name] = pull[name]?.DeepClone();
        }

        return simple;
    }
}
