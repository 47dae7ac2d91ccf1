using System.Diagnostics;

namespace Walrus.Node;

/// <summary>
/// Adds a thread to the pool's minimum for each DNS lookup in flight. On Unix, a lookup blocks a thread of the pool. The HTTP clients of
/// the object stores, their credential providers, the identity provider and OTLP would otherwise delay heartbeats while DNS is down.
/// </summary>
internal sealed class LookupThreads : IDisposable
{
    internal const int ThreadsMax = 64;

    /// <summary>The runtime may drop the prefix "Experimental." of this name.</summary>
    private const string Source = "System.Net.NameResolution";

    private readonly Lock _gate = new();
    private readonly Action<int> _reserve;
    private readonly ActivityListener _listener;
    private int _lookups;

    /// <summary>Calls <paramref name="reserve"/> with the number of additional threads whenever a lookup starts or ends.</summary>
    internal LookupThreads(Action<int> reserve)
    {
        _reserve = reserve;
        _listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name.EndsWith(Source, StringComparison.Ordinal),
            Sample = static (ref _) => ActivitySamplingResult.PropagationData,
            ActivityStarted = _ => Count(1),
            ActivityStopped = _ => Count(-1),
        };
        ActivitySource.AddActivityListener(_listener);
    }

    /// <summary>Changes the pool of the whole process, so an embedded broker does not call it.</summary>
    public static LookupThreads Start()
    {
        ThreadPool.GetMinThreads(out int workers, out int completionPorts);
        return new LookupThreads(additional => ThreadPool.SetMinThreads(workers + additional, completionPorts));
    }

    public void Dispose() => _listener.Dispose();

    private void Count(int change)
    {
        lock (_gate)
        {
            _lookups += change;
            _reserve(Math.Clamp(_lookups, 0, ThreadsMax));
        }
    }
}
