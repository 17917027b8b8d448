using System.Text;

namespace GitOpsOperator.Reconcile.Reviews.Text;

public static class BoundedText
{
    /// <summary>Appends pieces of text in order until the next piece would exceed the maximum length. A piece is never truncated.</summary>
    /// <returns>The number of appended pieces.</returns>
    public static int AppendWhileFits(this StringBuilder text, int maxLength, IEnumerable<string> pieces)
    {
        var appendedCount = 0;
        foreach (var piece in pieces)
        {
            if (text.Length + piece.Length > maxLength)
            {
                break;
            }

            text.Append(piece);
            appendedCount++;
        }

        return appendedCount;
    }
}
