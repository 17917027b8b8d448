using System.Diagnostics.Metrics;
using GitOpsOperator.Operator.Outputs.Metrics;

namespace GitOpsOperator.Bench;

/// <summary>Counts calls to the API server by verb and resource.</summary>
internal sealed class KubernetesCalls : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _counts = [];

    public KubernetesCalls()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == KubernetesCallMetrics.MeterName)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<double>(
            (_, _, tags, _) =>
            {
                var (verb, resource) = ("", "");
                foreach (var (name, value) in tags)
                {
                    verb = name == "verb" ? value?.ToString() ?? "" : verb;
                    resource = name == "resource" ? value?.ToString() ?? "" : resource;
                }

                // Watches of all resources are counted together.
                var shown = verb == "watch" ? "watch reconnections" : $"{verb} {resource}";
                lock (_lock)
                {
                    _counts[shown] = _counts.GetValueOrDefault(shown) + 1;
                }
            }
        );
        _listener.Start();
    }

    public IReadOnlyDictionary<string, int> Counts
    {
        get
        {
            lock (_lock)
            {
                return new Dictionary<string, int>(_counts);
            }
        }
    }

    public void Reset()
    {
        lock (_lock)
        {
            _counts.Clear();
        }
    }

    public void Dispose() => _listener.Dispose();
}
