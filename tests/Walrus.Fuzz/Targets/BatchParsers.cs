using System.Buffers.Binary;
using System.Text;
using Walrus.Protocol;
using Walrus.Storage;
using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Fuzz;

/// <summary>Record batches with each codec, from validation to the form that consumers get.</summary>
internal static class BatchParsers
{
    /// <summary>A small batch may decompress to the maximum batch size, and the buffer pool rounds up.</summary>
    private const long DecompressionBytes = 8L * BatchLimits.BytesMax;

    private static readonly Codecs Codecs = new();
    private static readonly BatchIntake Intake = new();
    private static readonly IntakeRules Rules = new() { AllowsTransactional = true, AllowsPlaceholder = true };

    public static Parser[] All =>
    [
        new("batch", ReadBatch, static () => [Plain(), .. GoldenBatches()]) { BaseBytes = DecompressionBytes },
        Compressed("batch-gzip", CompressionCode.Gzip),
        Compressed("batch-snappy", CompressionCode.Snappy),
        Compressed("batch-lz4", CompressionCode.Lz4),
        Compressed("batch-zstd", CompressionCode.Zstd),
        Compressed("batch-brotli", CompressionCode.Brotli),
    ];

    /// <summary>The input is only the compressed records, so that every mutation reaches the codec.</summary>
    private static Parser Compressed(string name, CompressionCode code)
    {
        byte[] header = Plain()[..BatchHeader.Bytes];
        header[BatchHeader.PrefixBytes + 1] = (byte)code;
        return new Parser(name, input => ReadBatch([.. header, .. input]), () => Compress(code)) { BaseBytes = DecompressionBytes };
    }

    private static bool ReadBatch(byte[] batch)
    {
        Checksums.SealBatch(batch);
        _ = RecordBatchReader.TryRead(batch);
        _ = PortableBatch.TryMeasure(batch, out _);
        bool isValid = new EntryCheck(Codecs).Verify(batch) == BatchFault.None;
        if (Intake.Take(batch, Rules).Fault == IntakeFault.None)
        {
            isValid.ShouldBeTrue("A replica must accept the batch that its leader accepted.");
        }

        if (isValid)
        {
            CheckServedForm(batch);
        }

        return isValid;
    }

    /// <summary>An older release may have stored any valid batch.</summary>
    private static void CheckServedForm(byte[] batch)
    {
        BatchHeader.WriteBaseOffset(batch, Offset.Zero);
        BatchHeader.WriteLeaderEpoch(batch, 0);
        using ServedBatches? served = ServedBatches.Convert(batch, int.MaxValue);
        IntakeFault fault = Intake.Take(served?.Batches ?? batch, Rules).Fault;
        fault.ShouldBeOneOf([IntakeFault.None, IntakeFault.Marks], "Every client must be able to read the served batch.");
    }

    public static byte[] Plain() => RecordBatchWriter.Write(
    [
        .. Enumerable.Range(0, 3).Select(static index => new BatchRecord(Encoding.UTF8.GetBytes("value value value value"))
        {
            Key = new[] { (byte)index },
            Timestamp = new EntryTimestamp(1_000 + index),
            Headers = [new("name", new byte[index])],
        }),
    ]);

    private static IEnumerable<byte[]> GoldenBatches() =>
        from file in GoldenFiles.Files
        where file.Name.Contains("/bucket/topics/", StringComparison.Ordinal)
        select file.Bytes[..(BatchHeader.UncountedBytes + BinaryPrimitives.ReadInt32BigEndian(file.Bytes.AsSpan(sizeof(long))))];

    private static IEnumerable<byte[]> Compress(CompressionCode code)
    {
        byte[] records = Plain()[BatchHeader.Bytes..];
        if (code == CompressionCode.Snappy)
        {
            // Walrus has no Snappy compressor. This block is its size, and one literal.
            byte[] block = [(byte)records.Length, 60 << 2, (byte)(records.Length - 1), .. records];
            return [block, [0x82, .. "SNAPPY"u8, 0, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, (byte)block.Length, .. block]];
        }

        byte[] compressed = new byte[CompressionBound.For(records.Length)];
        return [compressed[..Codecs.Find(code)!.Compress(records, compressed, level: 3)]];
    }
}
