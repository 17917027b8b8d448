using System.Diagnostics;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace GitOpsOperator.Specs.Yaml;

/// <summary>Wraps YamlDotNet's parser so that every syntax error is thrown as a <see cref="YamlException"/> with a position.</summary>
public sealed class YamlEvents(string text)
{
    /// <summary>
    /// YamlDotNet's time per token grows with the nesting depth. This limit is above those of the callers, and also covers skipped text.
    /// </summary>
    private const int MaxDepth = 128;

    private readonly ApostropheParser _parser = new(text);
    private Mark _lastPosition = Mark.Empty;
    private int _depth;

    public ParsingEvent Current => _parser.Current ?? throw new UnreachableException("YamlDotNet has no current parsing event");

    /// <summary>Skips the start events of the stream and the document. Returns false if the stream has no document.</summary>
    public bool TryAdvanceToRootNode()
    {
        Advance();
        Advance();
        return _parser.Current is DocumentStart && Advance();
    }

    public bool Advance()
    {
        try
        {
            var hasMore = _parser.MoveNext();
            _depth += _parser.Current?.NestingIncrease ?? 0;
            if (_depth > MaxDepth)
            {
                throw new YamlException(Current.Start, Current.End, "the text is nested too deeply");
            }

            return hasMore;
        }
        catch (Exception exception)
            when (exception is InvalidOperationException or ArgumentException or IndexOutOfRangeException or OverflowException)
        {
            // For some invalid input, such as a block key inside an open bracket, YamlDotNet's scanner throws exceptions other than
            // YamlException. These exceptions also indicate a syntax error, but their messages are not useful.
            throw new YamlException(
                _lastPosition,
                _lastPosition,
                "the text after this position has an invalid escape sequence or an unclosed bracket, brace or quote",
                exception
            );
        }
        finally
        {
            _lastPosition = _parser.Current?.End ?? _lastPosition;
        }
    }

    public void SkipStructure()
    {
        var depth = 0;
        do
        {
            depth += Current.NestingIncrease;
            Advance();
        } while (depth > 0);
    }

    /// <summary>Reads the remaining events to detect syntax errors, such as a stray line after the document.</summary>
    public void SkipRemainingEvents()
    {
        var hasMore = true;
        while (hasMore)
        {
            hasMore = Advance();
        }
    }
}
