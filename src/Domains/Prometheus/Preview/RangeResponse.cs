using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <param name="Ranges">The steps at which the series has a sample.</param>
internal sealed record RangeSeries(Dictionary<string, string> Labels, List<StepRange> Ranges)
{
    public int Shard { get; init; }
}

/// <summary>Parses the response to a range query. The values are skipped, because an alert depends only on their presence.</summary>
internal static class RangeResponse
{
    public const int MaxSeries = 50_000;

    /// <exception cref="JsonException">The response is not a matrix.</exception>
    /// <exception cref="QueryException">The response is incomplete or too large.</exception>
    public static List<RangeSeries> Parse(ReadOnlySpan<byte> json, StepGrid grid)
    {
        List<RangeSeries>? matrix = null;
        var reader = new Utf8JsonReader(json);
        while (reader.Read())
        {
            if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 2 } && reader.ValueTextEquals("result"u8))
            {
                matrix = ReadMatrix(ref reader, grid);
            }
            else if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 } && reader.ValueTextEquals("warnings"u8))
            {
                ThrowIfResponseIsPartial(JsonElement.ParseValue(ref reader));
            }
        }

        return matrix ?? throw new JsonException("The response has no result");
    }

    /// <summary>A failed remote read is only a warning. The warnings about the expression itself start with "PromQL".</summary>
    public static void ThrowIfResponseIsPartial(JsonElement warnings)
    {
        if (warnings.ValueKind == JsonValueKind.Array && !warnings.EnumerateArray().All(IsWarningAboutExpression))
        {
            throw new QueryException(ReplayFailureKind.ServerError, "the server warned that its response may be incomplete");
        }
    }

    private static bool IsWarningAboutExpression(JsonElement warning)
    {
        var message = warning.ToString();
        return message.Contains("PromQL ", StringComparison.Ordinal) || message.Contains("annotations omitted", StringComparison.Ordinal);
    }

    private static List<RangeSeries> ReadMatrix(ref Utf8JsonReader reader, StepGrid grid)
    {
        var matrix = new List<RangeSeries>();
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.StartObject)
        {
            if (matrix.Count >= MaxSeries)
            {
                throw QueryException.CreateTooLarge();
            }

            matrix.Add(ReadSeries(ref reader, grid));
        }

        return matrix;
    }

    private static RangeSeries ReadSeries(ref Utf8JsonReader reader, StepGrid grid)
    {
        var series = new RangeSeries([], []);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("metric"u8))
            {
                foreach (var label in JsonElement.ParseValue(ref reader).EnumerateObject())
                {
                    series.Labels[label.Name] = $"{label.Value}";
                }
            }
            else if (reader.ValueTextEquals("values"u8) || reader.ValueTextEquals("histograms"u8))
            {
                AppendSampleRanges(ref reader, grid, series.Ranges);
            }
            else
            {
                reader.Skip();
            }
        }

        return series;
    }

    private static void AppendSampleRanges(ref Utf8JsonReader reader, StepGrid grid, List<StepRange> ranges)
    {
        var startSeconds = grid.Start.ToUnixTimeMilliseconds() / 1000.0;
        var stepSeconds = grid.Step.TotalSeconds;
        reader.Read();
        while (TryMoveToNextSample(ref reader))
        {
            var seconds = ReadTimestampAndSkipValue(ref reader);
            var step = (int)Math.Round((seconds - startSeconds) / stepSeconds);
            if (step < 0 || step >= grid.Count)
            {
                throw new JsonException("A sample is outside the requested range");
            }

            if (ranges is [.., var lastRange] && lastRange.End == step)
            {
                ranges[^1] = lastRange with { End = step + 1 };
            }
            else
            {
                ranges.Add(new(step, step + 1));
            }
        }
    }

    private static bool TryMoveToNextSample(ref Utf8JsonReader reader)
    {
        if (reader.TokenType == JsonTokenType.Null)
        {
            return false;
        }

        return reader.Read() && reader.TokenType == JsonTokenType.StartArray;
    }

    /// <summary>A sample is <c>[timestamp, value]</c>.</summary>
    private static double ReadTimestampAndSkipValue(ref Utf8JsonReader reader)
    {
        reader.Read();
        var seconds = reader.TryGetInt64(out var integerSeconds) ? integerSeconds : reader.GetDouble();

        reader.Read();
        reader.Skip();
        reader.Read();
        return seconds;
    }
}
