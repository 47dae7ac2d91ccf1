namespace Walrus.Cluster.Replication.Producers;

/// <summary>
/// The producer snapshot encoding of format level 0. It holds only the <see cref="ProducerTable.ProducersKeptSilentMax"/> most recently
/// active producers.
/// </summary>
internal static class FirstProducerTableCodec
{
    private const byte Version = 1;
    private const int BytesMax = 512 * 1024;

    private const int HeadBytes =
        sizeof(byte) // version
        + sizeof(int); // producers

    private const int RecordBytes =
        sizeof(long) // producer
        + sizeof(short) // epoch
        + sizeof(long) // last seen, milliseconds
        + sizeof(int) // next number
        + sizeof(byte); // runs

    private const int RunBytes =
        sizeof(int) // first number
        + sizeof(int) // entries
        + sizeof(long); // offset

    /// <inheritdoc cref="ProducerTableCodec.Encode"/>
    public static byte[] Encode(ProducerTable table, ProducerClock now)
    {
        KeyValuePair<ProducerId, ProducerRecord>[] all =
            [
                .. table.All.OrderByDescending(static pair => pair.Value.Seen)
                .Take(ProducerTable.ProducersKeptSilentMax)
                .OrderBy(static pair => pair.Key),
            ];
        byte[] bytes = new byte[HeadBytes + all.Sum(pair => RecordBytes + (pair.Value.Runs.Count * RunBytes))];
        SpanWriter writer = new(bytes);
        writer.Byte(Version);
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
