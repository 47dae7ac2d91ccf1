using Walrus.Protocol;

namespace Walrus.Client.Producing;

/// <summary>A batch for one partition. Every retry sends the same sequence numbers and bytes.</summary>
internal sealed class ProducerBatch(List<ProducerItem> items, InFlightPuts puts)
{
    private FrameBuffer? _frame;
    private ProducerStamp? _stamp;

    public int Count => items.Count;

    /// <summary>The approximate serialized size.</summary>
    public int Bytes => items.Sum(static item => item.Bytes);

    /// <summary>The delivery deadline of the oldest entry.</summary>
    public long Deadline => items[0].Deadline;

    /// <summary>The current or last send attempt.</summary>
    public Task<long>? Attempt { get; set; }

    /// <summary>
    /// True once a send attempt had an unknown outcome. Later failures do not reset it, because that request may still reach the broker.
    /// </summary>
    public bool MayBeStored { get; set; }

    public bool IsNumbered => _stamp is not null;

    /// <summary>The sequence number of the first entry. Valid if <see cref="IsNumbered"/>.</summary>
    public SequenceNumber First => _stamp!.Value.First;

    /// <summary>The serialized frame. Valid from <see cref="Number"/> until <see cref="Complete"/>.</summary>
    public ReadOnlyMemory<byte> Frame => _frame!.WrittenMemory;

    /// <summary>PRODUCE if all entries are plain text, otherwise APPEND.</summary>
    public RequestKind Kind => items.TrueForAll(static item => item.IsText) ? RequestKind.Produce : RequestKind.Append;

    /// <summary>Assigns the sequence number and serializes the frame.</summary>
    public void Number(TopicName topic, int partition, ProducerStamp stamp)
    {
        FrameBuffer frame = new(FrameWriter.HeaderBytes);
        if (Kind == RequestKind.Produce)
        {
            RequestWriter.WriteProduce(
                frame, topic, partition, stamp, items.ConvertAll(static item => item.Record.Value.GetValueOrDefault()));
        }
        else
        {
            RequestWriter.WriteAppend(
                frame, topic, partition, RecordBatchWriter.Write([.. items.Select(static item => item.Record)], stamp));
        }

        _stamp = stamp;
        _frame = frame;
    }

    /// <summary>
    /// Clears the sequence number, for a new producer ID or epoch. Safe only if the batch was definitely not stored.
    /// </summary>
    public void Renumber()
    {
        _stamp = null;
        _frame = null;
        Attempt = null;
        MayBeStored = false;
    }

    /// <summary>
    /// Returns the two halves of a batch of several entries. The entries keep any sequence numbers, so the broker still detects duplicates.
    /// </summary>
    public ProducerBatch[] Split(TopicName topic, int partition)
    {
        int half = items.Count / 2;
        ProducerBatch first = new(items[..half], puts) { MayBeStored = MayBeStored };
        ProducerBatch second = new(items[half..], puts) { MayBeStored = MayBeStored };
        if (_stamp is { } stamp)
        {
            first.Number(topic, partition, stamp);
            second.Number(topic, partition, stamp with { First = stamp.First + half });
        }

        return [first, second];
    }

    /// <summary>Completes the tasks of the batch's entries with consecutive offsets, starting at <paramref name="offset"/>.</summary>
    public void Complete(int partition, long offset)
    {
        // After an attempt that got no response, the socket may still be reading the frame, so its buffer must not return to the pool.
        if (!MayBeStored)
        {
            _frame?.Dispose();
        }

        puts.Complete(items, partition, offset);
    }

    /// <summary>Fails and removes the entries that follow a failed one. Only for a batch without sequence numbers.</summary>
    public void RemoveFollowers() => items.RemoveAll(puts.FailIfFollower);

    public void Fail(Exception cause) => items.ForEach(item => puts.Fail(item, cause));
}
