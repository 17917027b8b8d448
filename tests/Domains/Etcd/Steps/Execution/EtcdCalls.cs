using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>
/// Counts etcd calls through the operator's metrics. Only work that the same test or fixture starts after creating this object is counted.
/// </summary>
internal sealed class EtcdCalls : IDisposable
{
    // The meter is shared by the whole process, and other tests run in parallel.
    private static readonly AsyncLocal<EtcdCalls?> Counting = new();

    private readonly ConcurrentDictionary<string, int> _byCall = [];
    private readonly MeterListener _listener = new();

    public EtcdCalls()
    {
        Counting.Value = this;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == EtcdMetrics.MeterName)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>(
            (_, count, tags, _) =>
            {
                if (Counting.Value != this)
                {
                    return;
                }

                foreach (var tag in tags)
                {
                    if (tag is { Key: "call", Value: string call })
                    {
                        _byCall.AddOrUpdate(call, (int)count, (_, before) => before + (int)count);
                    }
                }
            }
        );
        _listener.Start();
    }

    public int Of(string call) => _byCall.GetValueOrDefault(call);

    public int Total => _byCall.Values.Sum();

    public void Dispose() => _listener.Dispose();
}
