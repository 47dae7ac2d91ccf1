using System.Diagnostics;
using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Packs;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Inspection;

/// <summary>Streams the entries of a closed store, skipping corrupt data.</summary>
internal sealed class EntryListing(IFileSystem files, StoreFolders folders, IReadOnlyList<TopicName>? only)
{
    /// <summary>Yields entries by topic (in the requested order, or by name), partition and offset.</summary>
    public IEnumerable<FoundEntries> Run(CancellationToken cancellation)
    {
        StoreScanner survey = StoreScanner.Run(files, folders, deep: true, keepsTorn: true, cancellation);
        if (survey.Identity is not { } identity)
        {
            yield break;
        }

        using Codecs codecs = new();
        var decompressor = new BatchDecompressor(codecs);
        using var reader = new PieceReader(survey.Files, identity.Salt, decompressor, cancellation);
        IEnumerable<TopicCreatedBody> topics = only is null
            ? survey.State.Store.Topics.OrderBy(topic => topic.Name.Value, StringComparer.Ordinal)
            : only.Join(survey.State.Store.Topics, name => name, topic => topic.Name, (_, topic) => topic);
        foreach (RecoveredPartition partition in topics.SelectMany(survey.State.Store.PartitionsOf))
        {
            foreach (Take take in survey.State.SequenceOf(partition, reader.Tighten).Stretches.SelectMany(static stretch => stretch.Takes))
            {
                foreach (FoundBatch batch in reader.Read(take))
                {
                    yield return new FoundEntries(partition.Topic, partition.Number, Entries(batch, take, partition.Topic, decompressor))
                    {
                        Batch = SummaryOf(batch.Bytes.Span),
                    };
                }
            }
        }
    }

    private static IReadOnlyList<Entry> Entries(in FoundBatch batch, Take take, TopicName topic, BatchDecompressor decompressor)
    {
        using RecordBuffer room = new();
        var at = new BatchLocation(take.Piece.Path, batch.Position, topic);
        return RecordBatches.ReadChecked(
            PackDecompression.Plain(decompressor, batch.Bytes.Span, batch.Header, room, at), take.From, batch.Next);
    }

    private static BatchSummary SummaryOf(ReadOnlySpan<byte> batch) =>
        RecordBatches.TryTake(ref batch, out BatchSummary summary) ? summary : throw new UnreachableException("The batch was verified.");
}
