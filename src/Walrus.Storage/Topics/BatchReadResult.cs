using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>
/// Batches read from one partition, as bytes, in a pooled buffer that belongs to this result until <see cref="Dispose"/>. Not thread-safe.
/// </summary>
public sealed class BatchReadResult : IDisposable
{
    private readonly ReadResult _read;

    /// <summary>Takes ownership of <paramref name="read"/> and strips the frame headers in place.</summary>
    internal BatchReadResult(ReadResult read, int bytesMax)
    {
        _read = read;
        Offset next = read.Next;
        Batches = read.Records[Gather(read.Records.Span, read.From, bytesMax, ref next)];
        Next = next;
    }

    /// <summary>The status of the read.</summary>
    public ReadOutcome Outcome => _read.Outcome;

    /// <summary>The partition's log start offset at the time of the read.</summary>
    public Offset Start => _read.Start;

    /// <summary>
    /// The partition's end offset (exclusive) at the time of the read. Counts only flushed entries if the read requested durable data.
    /// </summary>
    public Offset End => _read.End;

    /// <summary>The requested offset. The first batch starts at the first entry at or after it.</summary>
    public Offset From => _read.From;

    /// <summary>The offset for the next read. Equals <see cref="From"/> if nothing was read.</summary>
    public Offset Next { get; }

    /// <summary>The verified Kafka record batches, concatenated. Valid until <see cref="Dispose"/>.</summary>
    public ReadOnlyMemory<byte> Batches { get; }

    /// <summary>Returns the buffer to its pool.</summary>
    public void Dispose() => _read.Dispose();

    /// <summary>
    /// Strips the frame headers and makes up to <paramref name="bytesMax"/> bytes of batches contiguous. Returns their range in the buffer.
    /// Re-encodes batches that are partly outside the offset range of the read.
    /// </summary>
    private static Range Gather(Span<byte> records, Offset from, int bytesMax, ref Offset next)
    {
        (int start, int gathered) = (0, 0);
        Offset reached = from;
        for (int at = 0; at < records.Length;)
        {
            int length = RecordFrame.LengthOf(records[at..]);
            int batchAt = at + RecordFrame.Bytes;
            Span<byte> batch = records[batchAt..(at + length)];
            at += RecordFrame.PaddedBytes(length);
            _ = BatchHeader.TryRead(batch, out BatchHeader header);
            if (header.NextOffset <= from || header.BaseOffset >= next)
            {
                continue;
            }

            if (gathered > 0 && gathered + batch.Length > bytesMax)
            {
                next = reached;
                break;
            }

            reached = Offset.Min(header.NextOffset, next);
            if (header.BaseOffset >= from && header.NextOffset <= next)
            {
                start = gathered == 0 ? batchAt : start; // The first batch stays in place, which saves its copy.
                batch.CopyTo(records[(start + gathered)..]);
                gathered += batch.Length;
                continue;
            }

            byte[]? slice = BatchSlicer.TrySlice(batch, from, next);
            Invariant.Holds(slice is not null, "a stored batch must contain as many entries as its header declares");
            slice.CopyTo(records[(start + gathered)..]);
            gathered += slice!.Length;
        }

        return start..(start + gathered);
    }
}
