using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;

namespace Walrus.Cluster.Tests.Producers;

/// <summary>Writes a producer table as the releases of each format level have stored it.</summary>
internal static class TableWriter
{
    public static byte[] Encode(ProducerTable table, FormatLevel level, ProducerClock now) => level.Value switch
    {
        0 => EncodeFirst(table, now),
        < 4 => EncodeWithoutBatches(table, now),
        _ => ProducerTableCodec.Encode(table, now),
    };

    private static byte[] EncodeFirst(ProducerTable table, ProducerClock now)
    {
        KeyValuePair<ProducerId, ProducerRecord>[] all =
            [
                .. table.All.OrderByDescending(static pair => pair.Value.Seen)
                .Take(ProducerTable.ProducersKeptSilentMax)
                .OrderBy(static pair => pair.Key),
            ];
        byte[] bytes = new byte[5 + all.Sum(static pair => 23 + (pair.Value.Runs.Count * 16))];
        SpanWriter writer = new(bytes);
        writer.Byte(1);
        writer.Int32(all.Length);
        foreach ((ProducerId id, ProducerRecord record) in all)
        {
            writer.Int64(id.Value);
            writer.UInt16((ushort)record.Epoch.Value);
            writer.Int64(now.Wall.UnixMilliseconds - (long)(now.Elapsed - record.Seen).TotalMilliseconds);
            writer.Int32(record.Next.Value);
            writer.Byte((byte)record.Runs.Count);
            foreach (SequenceRun run in record.Runs)
            {
                writer.Int32(run.First.Value);
                writer.Int32(run.Count);
                writer.Int64(run.Offset.Value);
            }
        }

        return bytes;
    }

    private static byte[] EncodeWithoutBatches(ProducerTable table, ProducerClock now)
    {
        bool hasTransactions = table.All.Any(static pair => pair.Value.Transactions is not null);
        ArrayBufferWriter<byte> into = new();
        MetadataWriter writer = new(into);
        writer.Byte(hasTransactions ? (byte)3 : (byte)2).Number(table.Count);
        long before = 0;
        foreach ((ProducerId id, ProducerRecord record) in table.All)
        {
            writer.Number(id.Value - before).Number(record.Epoch.Value);
            before = id.Value;
            writer.Number((long)Math.Clamp((now.Elapsed - record.Seen).TotalSeconds, 0, int.MaxValue));
            writer.Number(record.Next.Value).Number(record.Runs.Count);
            Offset end = Offset.Zero;
            foreach (SequenceRun run in record.Runs)
            {
                writer.Number(run.First.Value).Number(run.Count).Number(run.Offset - end);
                end = run.End;
            }

            if (hasTransactions)
            {
                writer.Number(record.Transactions?.LastMarker?.Next.Value ?? 0);
                writer.Number(record.Transactions?.LastMarker is null ? 0 : record.Transactions.EndedNumber);
                writer.Number(record.Transactions?.OpenFrom?.Next.Value ?? 0);
            }
        }

        return into.WrittenSpan.ToArray();
    }
}
