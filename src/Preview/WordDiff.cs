using System.Text.RegularExpressions;
using DiffPlex;
using DiffPlex.Chunkers;

namespace GitOpsOperator.Preview;

/// <summary>Compares two lines word by word, and ignores the spaces between words. A string or a label matcher is one word.</summary>
internal sealed partial class WordDiff
{
    private const int ContextLength = 30;

    /// <summary>The comparison takes quadratic time, so the rest of a longer line counts as one word.</summary>
    private const int MaxWords = 1000;
    private const string StringPattern = """(?:"(?:\\.|[^"\\]){0,500}"|'(?:\\.|[^'\\]){0,500}')""";
    private const string MatcherPattern = $@"\w+ *(?:=|!=|=~|!~) *{StringPattern}";

    /// <summary>The words of both lines. A word is empty if it exists only in the other line.</summary>
    private readonly List<(string Before, string After)> _words;

    public WordDiff(string before, string after) => _words = Align(before, after);

    public string AbbreviateBefore() => Abbreviate(word => word.Before);

    public string AbbreviateAfter() => Abbreviate(word => word.After);

    /// <summary>Returns the removed and the added label matchers, or null if anything else changes or a matcher moves.</summary>
    public (string Removed, string Added)? FindMatcherChange()
    {
        var removed = ListChanged(word => word.Before);
        var added = ListChanged(word => word.After);
        var hasOnlyMatchers = removed.Count + added.Count > 0 && removed.Concat(added).All(MatcherRegex().IsMatch);
        return hasOnlyMatchers && !removed.Overlaps(added) ? (string.Join(", ", removed), string.Join(", ", added)) : null;

        SortedSet<string> ListChanged(Func<(string Before, string After), string> selectSide) =>
            new(_words.Where(IsChanged).Select(word => selectSide(word).TrimEnd()).Except(["", ",", "{", "}"]), StringComparer.Ordinal);
    }

    private static bool IsChanged((string Before, string After) word) => word.Before.Length == 0 || word.After.Length == 0;

    /// <summary>Keeps every difference, and shortens the unchanged text between them.</summary>
    private string Abbreviate(Func<(string Before, string After), string> selectSide)
    {
        var parts = new List<string>();
        var start = 0;
        for (var end = _words.FindIndex(IsChanged); end >= 0; end = _words.FindIndex(start, IsChanged))
        {
            parts.Add(Elide(_words[start..end], headLength: start == 0 ? 0 : ContextLength, tailLength: ContextLength));
            parts.Add(selectSide(_words[end]));
            start = end + 1;
        }

        return string.Concat(parts) + Elide(_words[start..], headLength: ContextLength, tailLength: 0);

        string Elide(List<(string, string)> words, int headLength, int tailLength)
        {
            var text = string.Concat(words.Select(selectSide));
            return text.Length <= headLength + tailLength + 1 ? text : $"{text[..headLength]}…{text[^tailLength..]}";
        }
    }

    private static List<(string Before, string After)> Align(string before, string after)
    {
        var diff = Differ.Instance.CreateDiffs(before, after, ignoreWhiteSpace: true, ignoreCase: false, new CustomFunctionChunker(Split));
        var words = new List<(string, string)>();
        var (oldIndex, newIndex) = (0, 0);
        foreach (var block in diff.DiffBlocks)
        {
            words.AddRange(diff.PiecesOld.Take(oldIndex..block.DeleteStartA).Zip(diff.PiecesNew.Skip(newIndex)));
            (oldIndex, newIndex) = (block.DeleteStartA + block.DeleteCountA, block.InsertStartB + block.InsertCountB);
            words.AddRange(diff.PiecesOld.Take(block.DeleteStartA..oldIndex).Select(word => (word, "")));
            words.AddRange(diff.PiecesNew.Take(block.InsertStartB..newIndex).Select(word => ("", word)));
        }

        return [.. words, .. diff.PiecesOld.Skip(oldIndex).Zip(diff.PiecesNew.Skip(newIndex))];
    }

    private static string[] Split(string line) => [.. WordRegex().Split(line, MaxWords).Where(word => word.Length > 0)];

    [GeneratedRegex($@"((?:{MatcherPattern}|{StringPattern}|[\w.]+|\S)\s*)")]
    private static partial Regex WordRegex();

    [GeneratedRegex($@"\A{MatcherPattern}\z")]
    private static partial Regex MatcherRegex();
}
