using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster.Replication.Producers;

/// <summary>
/// Serializes a <see cref="ProducerTable"/> for peers and disk, without in-flight batches (docs/internals/formats/producers.md). Decoding
/// never throws.
/// </summary>
internal static class ProducerTableCodec
{
    /// <summary>Maximum size of a partition's producer state snapshot. Fits one peer frame.</summary>
    public const int StateBytesMax = PeerOptions.PeerFrameBytesMax - 1024;

    private const byte Version = 2;

    /// <summary>The encoding version for a table with transaction state. Such tables exist only from format level 2.</summary>
    private const byte TransactionsVersion = 3;

    /// <summary>The encoding version from format level 4, which adds the bounds of the last batches to the transaction state.</summary>
    private const byte BatchesVersion = 4;

    /// <summary>Encodes a table deterministically, in at most <see cref="StateBytesMax"/> bytes.</summary>
    public static byte[] Encode(ProducerTable table, ProducerClock now)
    {
        ArrayBufferWriter<byte> into = new();
        MetadataWriter writer = new(into);
        writer.Byte(BatchesVersion);
        writer.Number(table.Count);
        long before = 0;
        foreach ((ProducerId id, ProducerRecord record) in table.All)
        {
            writer.Number(id.Value - before);
            before = id.Value;
            writer.Number(record.Epoch.Value);
            writer.Number((long)Math.Clamp((now.Elapsed - record.Seen).TotalSeconds, 0, int.MaxValue));
            writer.Number(record.Next.Value);
            writer.Number(record.Runs.Count);
            Offset end = Offset.Zero;
            foreach (SequenceRun run in record.Runs)
            {
                writer.Number(run.First.Value);
                writer.Number(run.Count);
                writer.Number(run.Offset - end);
                end = run.End;
            }

            // Offsets are stored plus one, so that 0 means none.
            writer.Number(record.Transactions?.LastMarker?.Next.Value ?? 0);
            writer.Number(record.Transactions?.LastMarker is null ? 0 : record.Transactions.EndedNumber);
            writer.Number(record.Transactions?.OpenFrom?.Next.Value ?? 0);
            WriteBatches(writer, record);
        }

        return into.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Decodes a table of any format level, or returns null if it is malformed. Idle times are relative to the monotonic time
    /// <paramref name="at"/>.
    /// </summary>
    public static ProducerTable? Decode(ReadOnlySpan<byte> bytes, TimeSpan at)
    {
        if (bytes.Length is 0 or > StateBytesMax || bytes[0] is < Version or > BatchesVersion)
        {
            return FirstProducerTableCodec.Decode(bytes, at);
        }

        MetadataReader reader = new(bytes[1..]);
        int count = reader.Count(ProducerTable.ProducersPerPartitionMax);
        List<KeyValuePair<ProducerId, ProducerRecord>> producers = [];
        List<FinishedProducer> finished = [];
        long id = 0;
        while (producers.Count + finished.Count < count && !reader.IsBroken)
        {
            long further = reader.Number();
            id += further;
            if (further == 0 || id > Offset.NumberMax)
            {
                return null;
            }

            ProducerRecord record = ReadRecord(ref reader, at);
            record.Transactions = bytes[0] >= TransactionsVersion ? ReadTransactions(ref reader) : null;
            if (bytes[0] == BatchesVersion)
            {
                ReadBatches(ref reader, record);
            }

            if (record.IsFinished)
            {
                finished.Add(new FinishedProducer(new ProducerId(id), record)); // An encoded table has only committed markers.
            }
            else
            {
                producers.Add(new KeyValuePair<ProducerId, ProducerRecord>(new ProducerId(id), record));
            }
        }

        return reader.IsAtEnd ? new ProducerTable(producers, finished) : null;
    }

    /// <summary>An encoded table is never truncated, so it needs only the batches that can be retried.</summary>
    private static void WriteBatches(MetadataWriter writer, ProducerRecord record)
    {
        SequenceRun[] batches =
            [.. record.Batches.TakeLast(ProducerLimits.BatchesInFlightMax).Where(batch => record.Runs.Any(run => run.Covers(batch)))];
        writer.Number(batches.Length);
        for (int index = 0; index < batches.Length; index++)
        {
            writer.Number(batches[index].Offset - (index == 0 ? record.Runs[0].Offset : batches[index - 1].End));
            writer.Number(batches[index].Count);
        }
    }

    private static void ReadBatches(ref MetadataReader reader, ProducerRecord record)
    {
        long end = record.Runs is [var first, ..] ? first.Offset.Value : 0;
        for (int batches = reader.Count(ProducerLimits.BatchesInFlightMax); batches > 0; batches--)
        {
            long offset = end + reader.Number();
            int count = reader.Number(SequenceRun.ProducerRunEntriesMax);
            end = offset + count;
            SequenceRun run = record.Runs.FirstOrDefault(run => run.Offset.Value <= offset && offset + count <= run.End.Value);
            if (count == 0 || run.Count == 0)
            {
                reader.Break();
                return;
            }

            record.AddBounds(record.Epoch, new SequenceRun(run.First + (int)(offset - run.Offset.Value), count, new Offset(offset)));
        }
    }

    private static ProducerTransactions? ReadTransactions(ref MetadataReader reader)
    {
        (long afterMarker, long number, long afterOpen) = (reader.Number(), reader.Number(), reader.Number());
        ProducerTransactions? transactions = afterMarker > 0 || afterOpen > 0 ? new() : null;
        if (afterMarker > 0)
        {
            transactions!.AddMarker(new Offset(afterMarker - 1), number);
        }

        if (afterOpen > 0)
        {
            transactions!.AddBatch(new Offset(afterOpen - 1));
        }

        return transactions;
    }

    private static ProducerRecord ReadRecord(ref MetadataReader reader, TimeSpan at)
    {
        ProducerEpoch epoch = new((short)reader.Number(short.MaxValue));
        TimeSpan seen = at - TimeSpan.FromSeconds(reader.Number(int.MaxValue));
        SequenceNumber next = new(reader.Number(int.MaxValue));
        int runs = reader.Count(ProducerRecord.RunsKept);
        ProducerRecord record = new(epoch, seen, runs) { Next = next };
        Offset end = Offset.Zero;
        for (; runs > 0; runs--)
        {
            SequenceNumber first = new(reader.Number(int.MaxValue));
            int count = reader.Number(SequenceRun.ProducerRunEntriesMax);
            long gap = reader.Number();
            if (count == 0 || end.Value + gap > Offset.NumberMax)
            {
                reader.Break();
                break;
            }

            SequenceRun run = new(first, count, end + gap);
            record.Add(epoch, run);
            end = run.End;
        }

        return record;
    }
}
