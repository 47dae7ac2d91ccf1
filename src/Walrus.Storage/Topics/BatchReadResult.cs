using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>Batches read from one partition, as bytes, in a pooled buffer that belongs to this result until <see cref="Dispose"/>. Not thread-safe.</summary>
public sealed class BatchReadResult : IDisposable
{
    private readonly ReadResult _read;

    /// <summary>Takes over what was read, and turns its records into bare batches where they lie.</summary>
    internal BatchReadResult(ReadResult read, int bytesMax)
    {
        _read = read;
        Offset next = read.Next;
        Batches = read.Records[..Gather(read.Records.Span, read.From, bytesMax, ref next)];
        Next = next;
    }

    /// <summary>What happened.</summary>
    public ReadOutcome Outcome => _read.Outcome;

    /// <summary>The first offset that could be read at the time.</summary>
    public Offset Start => _read.Start;

    /// <summary>The visible end at the time, exclusive.</summary>
    public Offset End => _read.End;

    /// <summary>The offset asked for; the first batch begins with its entry, or with the next one if it has none.</summary>
    public Offset From => _read.From;

    /// <summary>The offset after the last batch, where the next read goes on; <see cref="From"/> when nothing was read.</summary>
    public Offset Next { get; }

    /// <summary>
    /// The batches one after another, each complete in Kafka's layout, plain unless asked for otherwise, and checked: what
    /// <see cref="PartitionLog.AppendReplicaAsync(Offset, ReadOnlySpan{byte}, CancellationToken)"/> of another node takes. Lent until <see cref="Dispose"/>.
    /// </summary>
    public ReadOnlyMemory<byte> Batches { get; }

    /// <summary>Returns the buffer to its pool.</summary>
    public void Dispose() => _read.Dispose();

    /// <summary>
    /// Moves the batches of whole records together to the beginning, as many as fit the budget; says how many bytes they are. Of a batch that reaches
    /// beyond the bounds, only the entries within go, encoded anew: it was joined with others, or trimmed or cut in its middle.
    /// </summary>
    private static int Gather(Span<byte> records, Offset from, int bytesMax, ref Offset next)
    {
        int gathered = 0;
        Offset reached = from;
        for (int at = 0; at < records.Length;)
        {
            int length = RecordFrame.LengthOf(records[at..]);
            Span<byte> batch = records[(at + RecordFrame.Bytes)..(at + length)];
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
                batch.CopyTo(records[gathered..]);
                gathered += batch.Length;
                continue;
            }

            byte[]? slice = BatchSlicer.TrySlice(batch, from, next);
            Invariant.Holds(slice is not null, "a stored batch holds the entries that its header counts");
            slice.CopyTo(records[gathered..]);
            gathered += slice!.Length;
        }

        return gathered;
    }
}
