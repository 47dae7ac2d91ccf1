using System.Runtime.CompilerServices;
using Walrus.Storage.Topics;

namespace Walrus.Storage;

/// <content>Tailing reads and statistics.</content>
public sealed partial class PartitionLog
{
    /// <summary>The partition's entry count and size.</summary>
    public LogStatistics Statistics
    {
        get
        {
            PartitionLayout layout = Index.View(Visibility.Written, out Offset end);
            return new LogStatistics(Math.Max(end - Start - layout.Holes, 0), layout.Bytes);
        }
    }

    /// <summary>Streams entries as they become visible, without polling or moving a cursor. Ends only on cancellation or error.</summary>
    /// <param name="from">The first offset. Pass <see cref="End"/> for new entries only.</param>
    /// <param name="visibility">Whether to include unflushed entries.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="OffsetOutOfRangeException">
    /// The offset is out of range, retention overtook the reader, or entries that were already yielded have been truncated.
    /// </exception>
    /// <exception cref="EngineClosedException">The engine was disposed meanwhile.</exception>
    /// <exception cref="StorageException">An entry could not be read, or the engine has failed and there will be no more.</exception>
    public async IAsyncEnumerable<Entry> TailAsync(
        Offset from, Visibility visibility, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (ReadResult batch in TailBatchesAsync(from, ReadBytesDefault, visibility, cancellationToken))
        {
            foreach (Entry entry in batch.ToEntries())
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return entry;
            }
        }
    }

    /// <summary>
    /// Like <see cref="TailAsync"/>, but streams whole batches, about <paramref name="bytesMax"/> bytes at a time, and allocates nothing
    /// per entry. Advancing the enumeration disposes the previous result. Use <see cref="ReadResult.ToEntries"/> to keep its entries
    /// longer.
    /// </summary>
    /// <exception cref="OffsetOutOfRangeException">The offset is out of range.</exception>
    /// <exception cref="StorageException">Entries could not be read, or the engine has failed or was closed.</exception>
    public async IAsyncEnumerable<ReadResult> TailBatchesAsync(
        Offset from, int bytesMax, Visibility visibility, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        TruncationHistory seen = Index.Layout.Cuts;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            TruncationHistory now = Index.Layout.Cuts;
            using ReadResult read = Read(from, bytesMax, visibility);
            if (!ReferenceEquals(now, Index.Layout.Cuts))
            {
                continue; // The read raced with a truncation. Retry.
            }

            // Fail if entries that were already yielded have been truncated.
            if (now.LowestSince(seen.Count) < from)
            {
                throw new OffsetOutOfRangeException(Topic, from, read.Start, read.End);
            }

            seen = now;
            switch (read.Outcome)
            {
                case ReadOutcome.Entries:
                    from = read.Next;
                    yield return read;
                    break;
                case ReadOutcome.OutOfRange:
                    throw new OffsetOutOfRangeException(Topic, from, read.Start, read.End);
                default:
                    await WaitOnceAsync(from, now.Count, visibility, cancellationToken);
                    break;
            }
        }
    }
}
