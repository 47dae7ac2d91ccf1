using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Finds the job of a dead letter: its copy, or else the original record. Not thread-safe.</summary>
internal sealed class LetterRecords(LetterQueue queue, RecordMover mover, CommittedEnds ends)
{
    private readonly Dictionary<int, Offset> _ends = [];

    /// <summary>The partition to which a job returns. A recreated topic can have fewer.</summary>
    public int PartitionOf(ParsedLetter letter) => letter.Partition % queue.Source.Partitions.Length;

    /// <summary>The value is null if the record no longer exists, or cannot be identified.</summary>
    public async ValueTask<Result<Entry?>> FindAsync(OpenLetter open, bool isEdited = false)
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

        if (await FindEndAsync(letter.Partition) is not { } end)
        {
            return BrokerError.EndUnavailable;
        }

        if (offset < end)
        {
            Result<Entry?> found = await mover.FindAsync(queue.Source.PartitionId(letter.Partition), offset, queue.Group);
            return found.Map(record => record is not null && letter.IsOriginal(record) ? record : letter.Copy);
        }

        // A mirror can copy a letter before its record.
        if (hasOnlyOffset && !isEdited)
        {
            return BrokerError.Invalid(
                $"invalid request: the dead letter at offset {open.Offset} has no copy, and {queue.Source.Name}/{letter.Partition} has no "
                    + $"offset {offset} yet; finish mirroring the topic, or discard the letter");
        }

        return letter.Copy;
    }

    private async ValueTask<Offset?> FindEndAsync(int partition)
    {
        if (_ends.TryGetValue(partition, out Offset known) || partition >= queue.Source.Partitions.Length)
        {
            return known;
        }

        Offset? end = await ends.FindAsync(queue.Source.PartitionId(partition), CancellationToken.None);
        if (end is not null)
        {
            _ends[partition] = end.Value;
        }

        return end;
    }
}
