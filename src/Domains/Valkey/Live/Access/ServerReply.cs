namespace GitOpsOperator.Domains.Valkey.Live.Access;

/// <summary>A server's reply. An array has only items, any other type has only a text, and a null has neither.</summary>
internal sealed record ServerReply(string Text, ImmutableArray<ServerReply> Items, bool IsError = false)
{
    public static explicit operator string[](ServerReply reply) => [.. reply.Items.Select(item => item.Text)];

    /// <summary>Reads an array in which names and values alternate.</summary>
    public Dictionary<string, string> ToDictionary() => Items.Chunk(2).ToDictionary(pair => pair[0].Text, pair => pair[^1].Text);

    public override string ToString() => Text;
}
