using Walrus.Cluster;

namespace Walrus.Broker.Commands;

/// <summary>
/// Producer ids that no other client has or will get. The node takes <see cref="Limits.ProducerIdBlock"/> of them from the cluster at once, by a committed
/// command; those that are left when it stops are lost. Thread-safe.
/// </summary>
internal sealed class ProducerIds(MetadataChanges changes)
{
    private readonly Lock _gate = new();
    private Task<Reply?>? _reserving;
    private long _next;
    private long _end;

    /// <summary>The next one, or why there is none.</summary>
    public ValueTask<(ProducerId? Id, Reply Refusal)> TakeAsync() => Take() is { } id ? new ValueTask<(ProducerId?, Reply)>((id, default)) : ReserveAndTakeAsync();

    private async ValueTask<(ProducerId? Id, Reply Refusal)> ReserveAndTakeAsync()
    {
        while (true)
        {
            Task<Reply?> reserving;
            lock (_gate)
            {
                reserving = _reserving ??= ReserveAsync();
            }

            if (await reserving is { } refusal)
            {
                return (null, refusal);
            }

            if (Take() is { } id)
            {
                return (id, default);
            }
        }
    }

    /// <summary>Takes a block for all that wait. Null when there is one.</summary>
    private async Task<Reply?> ReserveAsync()
    {
        await Task.Yield(); // Out of the lock.
        bool isReserved = false;
        Reply reply = await changes.ChangeAsync(new ReserveProducers(Limits.ProducerIdBlock), result =>
        {
            isReserved = true;
            Open(result.Count);
            return Reply.Ok;
        });
        lock (_gate)
        {
            _reserving = null;
        }

        return isReserved ? null : reply;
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
