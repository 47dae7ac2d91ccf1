using System.Buffers.Binary;
using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>A batch for APPEND-AT that moves the log end from <paramref name="From"/> to <paramref name="To"/>.</summary>
internal readonly record struct MirrorBatch(long From, long To, int RecordCount, byte[] Bytes)
{
    /// <summary>A larger array would be on the large object heap, and cause full collections.</summary>
    private const int PreferredBytes = 80 * 1024;

    public bool HasGap => To - From > RecordCount;

    public static bool Fits(in BatchRecord record) => (record.Headers?.Count ?? 0) <= BatchLimits.EntryHeadersMax
        && RecordBatchWriter.OverheadBytes + RecordBatchWriter.RecordBytesMax(record) <= BatchLimits.BytesMax;

    /// <summary>Encodes the records from offset <paramref name="next"/> on. A placeholder reproduces a gap at the log's end.</summary>
    public static IEnumerable<MirrorBatch> Encode(long next, List<SourceRecord> records, long? logEnd)
    {
        for (int at = records.FindIndex(record => record.Record.Offset.Value >= next); at >= 0 && at < records.Count;)
        {
            SourceRecord first = records[at];
            List<BatchRecord> batch = [];
            for (long bytes = 0; at < records.Count; at++)
            {
                bytes += RecordBatchWriter.RecordBytesMax(records[at].Record);
                if (batch.Count > 0 && (bytes > PreferredBytes || !CanShareBatch(first, records[at])))
                {
                    break;
                }

                batch.Add(records[at].Record);
            }

            short attributes = first.HasAppendTime ? RecordBatchWriter.AppendTimeBit : default;
            byte[] encoded = RecordBatchWriter.Write(batch, producer: null, keepsOffsets: true, attributes);
            BinaryPrimitives.WriteInt64BigEndian(encoded, first.Record.Offset.Value - next); // The gap before the batch.
            yield return new MirrorBatch(next, batch[^1].Offset.Value + 1, batch.Count, encoded);
            next = batch[^1].Offset.Value + 1;
        }

        if (logEnd is { } end && end > next)
        {
            yield return new MirrorBatch(next, end, RecordCount: 0, RecordBatchWriter.Placeholder(end - 1 - next));
        }
    }

    /// <summary>A batch has one timestamp type, one log append time, and 32-bit offset deltas.</summary>
    private static bool CanShareBatch(in SourceRecord first, in SourceRecord other) => first.HasAppendTime == other.HasAppendTime
        && (!first.HasAppendTime || first.Record.Timestamp == other.Record.Timestamp)
        && other.Record.Offset - first.Record.Offset < int.MaxValue;
}
