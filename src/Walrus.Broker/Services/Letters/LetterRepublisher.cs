using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Appends the records of dead letters to their topic for one request, and then closes those letters. Not thread-safe.</summary>
/// <param name="queue">The queue.</param>
/// <param name="sourceEnds">The high watermark of each partition of the queue's topic.</param>
/// <param name="editedValue">Replaces the value, or is null.</param>
/// <param name="store">Closes the letters.</param>
/// <param name="mover">Reads and appends the records.</param>
internal sealed class LetterRepublisher(
    LetterQueue queue, long[] sourceEnds, ReadOnlyMemory<byte>? editedValue, ClosedLetterStore store, RecordMover mover)
{
    public long Republished { get; private set; }

    public long Missing { get; private set; }

    public async Task<BrokerError?> RepublishAsync(LetterPage page)
    {
        List<(Offset Letter, Task<BrokerError?> Outcome)> appends = [];
        foreach (OpenLetter letter in page.Selected)
        {
            await mover.WaitForCapacityAsync();
            Result<Entry?> found = await FindRecordAsync(letter);
            if (found.Error is not null)
            {
                appends.Add((letter.Offset, Task.FromResult<BrokerError?>(found.Error)));
                break;
            }

            if (found.Value is null && editedValue is null)
            {
                Missing++;
                continue;
            }

            appends.Add((letter.Offset, AppendAsync(letter.Parsed, found.Value)));
        }

        HashSet<Offset> stored = [];
        BrokerError? firstFailure = null;
        foreach ((Offset letter, Task<BrokerError?> outcome) in appends)
        {
            if (await outcome is { } error)
            {
                firstFailure ??= error;
            }
            else
            {
                stored.Add(letter);
            }
        }

        Republished += stored.Count;
        List<OffsetRange> ranges = page.Closed.Close(page.Scanned, page.Open.Select(static letter => letter.Offset), stored);
        BrokerError? unsaved = await store.CloseAsync(queue, page.Partition, ranges);
        return firstFailure ?? unsaved;
    }

    private Task<BrokerError?> AppendAsync(ParsedLetter letter, Entry? record)
    {
        if (editedValue is not { } value)
        {
            return mover.AppendAsync(queue.Source, letter.Partition, DeadLetterFormat.Revive(record!, queue.Group));
        }

        Entry edited = (record ?? new Entry(default, default, value)) with { Value = value, IsTombstone = false };
        return mover.AppendEditedAsync(queue.Source, letter.Partition, DeadLetterFormat.Revive(edited, queue.Group));
    }

    /// <summary>The value is null if the record no longer exists, or cannot be identified.</summary>
    private async ValueTask<Result<Entry?>> FindRecordAsync(OpenLetter open)
    {
        // The original of Kafka's copy is preferred, because it has the headers.
        ParsedLetter letter = open.Parsed;
        if (letter.Offset is not { } offset || letter is { Copy: not null, Author: not LetterAuthor.Kafka })
        {
            return letter.Copy;
        }

        // Kafka's letter has no checksum, and only a Walrus mirror keeps offsets. After MirrorMaker, another job has that offset.
        bool hasOnlyOffset = letter is { Author: LetterAuthor.Kafka, Copy: null };
        if (hasOnlyOffset && queue.Source.Configuration.Extra.Mirror is null)
        {
            return default(Entry);
        }

        if (letter.Partition < sourceEnds.Length && offset.Value < sourceEnds[letter.Partition])
        {
            Result<Entry?> found = await mover.FindAsync(queue.Source.PartitionId(letter.Partition), offset);
            return found.Map(record => record is not null && letter.IsOriginal(record) ? record : letter.Copy);
        }

        // A mirror can copy a letter before its record.
        if (hasOnlyOffset && editedValue is null)
        {
            return BrokerError.Invalid(
                $"invalid request: the dead letter at offset {open.Offset} has no copy, and {queue.Source.Name}/{letter.Partition} has no "
                    + $"offset {offset} yet; finish mirroring the topic, or discard the letter");
        }

        return letter.Copy;
    }
}
