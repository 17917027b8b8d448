using System.Text;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>Builds text with a maximum length, such as a pull request comment.</summary>
public static class BoundedText
{
    /// <summary>Appends whole pieces in order, as long as they fit.</summary>
    /// <returns>The number of appended pieces.</returns>
    public static int AppendWhileFits(this StringBuilder text, int longest, IEnumerable<string> pieces)
    {
        var appended = 0;
        foreach (var piece in pieces)
        {
            if (text.Length + piece.Length > longest)
            {
                break;
            }

            text.Append(piece);
            appended++;
        }

        return appended;
    }
}
