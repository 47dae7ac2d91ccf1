using Walrus.Broker.Results;
using Walrus.Cluster;

namespace Walrus.Broker.Services;

/// <summary>
/// Producer ids that no other client has or will get. The node takes <see cref="Limits.ProducerIdBlock"/> of them from the cluster at once, by a committed
/// command; those that are left when it stops are lost. Thread-safe.
/// </summary>
internal sealed class ProducerIds(MetadataUpdater metadata)
{
    private readonly Lock _gate = new();
    private Task<BrokerError?>? _reserving;
    private long _next;
    private long _end;

    /// <summary>The next one, or why there is none.</summary>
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

            if (await reserving is { } refusal)
            {
                return refusal;
            }

            if (Take() is { } id)
            {
                return id;
            }
        }
    }

    /// <summary>Takes a block for all that wait. Null when there is one.</summary>
    private async Task<BrokerError?> ReserveAsync()
    {
        await Task.Yield(); // Out of the lock.
        Result<MetadataResult> reserved = await metadata.ProposeAsync(new ReserveProducers(Limits.ProducerIdBlock));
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
            _end = first + Limits.ProducerIdBlock;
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
