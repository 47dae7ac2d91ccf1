namespace Walrus.Peers;

/// <summary>
/// Tracks a queue's item count and bytes against limits. An empty queue admits an item of any size, so that large items cannot starve. Not
/// thread-safe.
/// </summary>
internal sealed class QueueAccount(int itemsMax, long bytesMax)
{
    /// <summary>The item count. May be read without the owner's lock.</summary>
    public int Items { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public long Bytes { get; private set; }

    /// <summary>Reserves capacity for one item. Returns false if the queue is full.</summary>
    public bool TryTake(int bytes)
    {
        if (Items > 0 && (Items >= itemsMax || Bytes + bytes > bytesMax))
        {
            return false;
        }

        Force(bytes);
        return true;
    }

    /// <summary>Counts an item even if the queue is full. Use only for frames whose number is limited elsewhere.</summary>
    public void Force(int bytes)
    {
        Items++;
        Bytes += bytes;
    }

    public void Release(int items, long bytes)
    {
        Items -= items;
        Bytes -= bytes;
    }
}
