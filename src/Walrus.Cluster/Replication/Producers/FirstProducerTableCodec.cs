namespace Walrus.Cluster.Replication.Producers;

/// <summary>
/// Reads the producer snapshots of format level 0. They hold only the <see cref="ProducerTable.ProducersKeptSilentMax"/> most recently
/// active producers.
/// </summary>
internal static class FirstProducerTableCodec
{
    private const byte Version = 1;
    private const int BytesMax = 512 * 1024;

    /// <summary>
    /// Decodes a table, or returns null if it is malformed. Stored wall-clock times are not trusted, so every producer counts as last seen
    /// at <paramref name="at"/>.
    /// </summary>
    public static ProducerTable? Decode(ReadOnlySpan<byte> bytes, TimeSpan at)
    {
        SpanReader reader = new(bytes);
        reader.Require(Version);
        Dictionary<ProducerId, ProducerRecord> producers = [];
        for (int count = reader.Int32(ProducerTable.ProducersKeptSilentMax); count > 0; count--)
        {
            ProducerId id = new(reader.Number());
            if (id.Value == 0 || ReadRecord(ref reader, at) is not { } record || !producers.TryAdd(id, record))
            {
                return null;
            }
        }

        return reader.IsComplete && bytes.Length <= BytesMax ? new ProducerTable(producers) : null;
    }

    private static ProducerRecord? ReadRecord(ref SpanReader reader, TimeSpan at)
    {
        short epoch = (short)reader.UInt16();
        _ = reader.Int64(); // Last seen.
        SequenceNumber next = new(reader.Int32(int.MaxValue));
        int runs = reader.Byte(ProducerRecord.RunsKept);
        ProducerRecord record = new(new ProducerEpoch(reader.Checked(epoch, epoch >= 0)), at, runs) { Next = next };
        for (; runs > 0; runs--)
        {
            SequenceRun run =
                new(new SequenceNumber(reader.Int32(int.MaxValue)), reader.Int32(SequenceRun.ProducerRunEntriesMax), reader.Offset());
            if (run.Count == 0)
            {
                return null;
            }

            record.Add(record.Epoch, run);
        }

        return record;
    }
}
