using System.Buffers;
using System.Buffers.Binary;

namespace Walrus.Protocol;

/// <summary>
/// A record batch for an APPEND request. Its records must get the offsets from <c>First</c> to <c>End</c> (exclusive). <c>Skipped</c> is
/// the number of offsets to leave unused before the batch.
/// </summary>
internal readonly record struct RegroupedBatch(byte[] Bytes, long First, long End, long Skipped, int Count);

/// <summary>
/// Regroups the records of a backup into new batches. Appending the batches in order gives each record its original offset. Keys, values
/// and headers are copied as bytes, and each record keeps its timestamp and timestamp type.
/// </summary>
/// <param name="next">The log end offset of the target partition. Earlier records are skipped.</param>
/// <param name="end">Records from this offset on are skipped.</param>
/// <param name="producer">The idempotent producer and the first batch's sequence.</param>
/// <param name="batchBytes">The preferred batch size. A batch exceeds it for a large record.</param>
internal sealed class BatchRegrouper(long next, long end, ProducerStamp producer, int batchBytes)
{
    private readonly ArrayBufferWriter<byte> _records = new();
    private long _first;
    private long _skipped;
    private long _baseTime;
    private long _maxTime;
    private long? _appendTime;
    private int _count;
    private long _next = next;
    private long _hiddenEnd;
    private ProducerStamp _producer = producer;

    /// <summary>The batches that are complete.</summary>
    public Queue<RegroupedBatch> Completed { get; } = new();

    /// <summary>Adds the records of one uncompressed batch that <see cref="RecordBatchReader"/> accepts.</summary>
    public void Add(ReadOnlySpan<byte> batch)
    {
        _ = PortableBatch.TryMeasure(batch, out PortableBatch header);
        long baseTime = BinaryPrimitives.ReadInt64BigEndian(batch[RecordBatchWriter.BaseTimeAt..]);
        short attributes = BinaryPrimitives.ReadInt16BigEndian(batch[RecordBatchWriter.ChecksumFrom..]);
        long? appendTime = (attributes & RecordBatchWriter.AppendTimeBit) != 0 ? header.Latest.UnixMilliseconds : null;
        if ((attributes & RecordBatchWriter.ControlBit) != 0)
        {
            _hiddenEnd = Math.Min(header.End.Value, end);
            return;
        }

        for (ReadOnlySpan<byte> rest = batch[RecordBatchWriter.HeaderBytes..]; !rest.IsEmpty;)
        {
            int length = (int)ReadNumber(ref rest);
            byte recordAttributes = rest[0];
            ReadOnlySpan<byte> fields = rest[1..length];
            rest = rest[length..];
            long time = unchecked(baseTime + ReadNumber(ref fields));
            long offset = header.Base.Value + ReadNumber(ref fields);
            if (offset < _next || offset >= end)
            {
                continue;
            }

            bool fits = appendTime == _appendTime && offset - _first < int.MaxValue;
            if (!fits || _records.WrittenCount + length > batchBytes)
            {
                Flush();
            }

            if (_count == 0)
            {
                _skipped = offset - _next;
                (_first, _baseTime, _maxTime, _appendTime) = (_next + _skipped, baseTime, long.MinValue, appendTime);
            }

            Write(recordAttributes, time, offset, fields);
        }
    }

    /// <summary>
    /// Completes the last batch. If the log ended with transaction markers or aborted records, a control batch reproduces its end offset.
    /// </summary>
    public void Finish()
    {
        Flush();
        if (_hiddenEnd <= _next)
        {
            return;
        }

        (_first, _skipped, _maxTime, _appendTime) = (_hiddenEnd - 1, _hiddenEnd - 1 - _next, _baseTime, null);
        Write(0, _baseTime, _first, RecordBatchWriter.PlaceholderFields);
        Flush(RecordBatchWriter.ControlBit);
    }

    private void Flush(short attributes = 0)
    {
        if (_count == 0)
        {
            return;
        }

        byte[] batch = new byte[RecordBatchWriter.HeaderBytes + _records.WrittenCount];
        _records.WrittenSpan.CopyTo(batch.AsSpan(RecordBatchWriter.HeaderBytes));
        BinaryPrimitives.WriteInt16BigEndian(
            batch.AsSpan(RecordBatchWriter.ChecksumFrom), _appendTime is null ? attributes : RecordBatchWriter.AppendTimeBit);
        RecordBatchWriter.WriteHeader(batch, _count, (int)(_next - _first - 1), _baseTime, _appendTime ?? _maxTime, _producer);
        BinaryPrimitives.WriteInt64BigEndian(batch, _skipped);
        Completed.Enqueue(new RegroupedBatch(batch, _first, _next, _skipped, _count));
        _producer = _producer with { First = _producer.First + _count };
        _records.ResetWrittenCount();
        _count = 0;
    }

    private static long ReadNumber(ref ReadOnlySpan<byte> bytes)
    {
        _ = VarInt.TryRead(bytes, out long number, out int length);
        bytes = bytes[length..];
        return number;
    }

    private void Write(byte attributes, long time, long offset, ReadOnlySpan<byte> fields)
    {
        long timeDelta = unchecked(time - _baseTime);
        WriteNumber(1 + VarInt.Length(timeDelta) + VarInt.Length(offset - _first) + fields.Length);
        _records.Write([attributes]);
        WriteNumber(timeDelta);
        WriteNumber(offset - _first);
        _records.Write(fields);
        (_next, _maxTime, _count) = (offset + 1, Math.Max(_maxTime, time), _count + 1);
    }

    private void WriteNumber(long number) => _records.Advance(VarInt.Write(_records.GetSpan(VarInt.BytesMax), number));
}
