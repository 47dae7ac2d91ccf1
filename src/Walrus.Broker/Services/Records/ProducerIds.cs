using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>
/// Allocates cluster-unique producer IDs from blocks that are reserved through Raft. Unused IDs are discarded at shutdown. Thread-safe.
/// </summary>
internal sealed class ProducerIds(MetadataUpdater metadata)
{
    private readonly Lock _gate = new();
    private Task<BrokerError?>? _reserving;
    private long _next;
    private long _end;

    /// <summary>Returns the next ID, reserving a new block if necessary.</summary>
    public ValueTask<Result<ProducerId>> TakeAsync() => Take() is { } id ? new(id) : ReserveAndTakeAsync();

    private async ValueTask<Result<ProducerId>> ReserveAndTakeAsync()
    {
        while (true)
        {
            Task<BrokerError?> reserving;
            lock (_gate)
            {
                reserving = _reserving ??= ReserveAsync();
            }

            if (await reserving is { } rejection)
            {
                return rejection;
            }

            if (Take() is { } id)
            {
                return id;
            }
        }
    }

    /// <summary>Reserves one block on behalf of all waiting callers. Returns null on success.</summary>
    private async Task<BrokerError?> ReserveAsync()
    {
        await Task.Yield(); // Yields so that the rest runs outside the caller's lock.
        Result<MetadataResult> reserved = await metadata.ProposeAsync(new ReserveProducers(ProducerTransitions.IdBlock));
        if (reserved.Error is null)
        {
            Open(reserved.Value.Count);
        }

        lock (_gate)
        {
            _reserving = null;
        }

        return reserved.Error;
    }

    private void Open(long first)
    {
        lock (_gate)
        {
            _next = first;
            _end = first + ProducerTransitions.IdBlock;
        }
    }

    private ProducerId? Take()
    {
        lock (_gate)
        {
            return _next < _end ? new ProducerId(_next++) : null;
        }
    }
}
