using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Walrus.Storage;
using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Benchmarks.Workloads;

/// <summary>Decompresses the same JSON batches with the bundled codecs and with Linux's C libraries, in alternating runs.</summary>
internal static unsafe class CodecPath
{
    public const string Name = "codecs";

    private const int BatchBytes = 200 * 1024;

    /// <summary>Enough different batches that the branch predictor cannot learn them.</summary>
    private const int Batches = 16;

    /// <summary>Returns the decompressed size. <paramref name="source"/> points to <paramref name="batch"/>.</summary>
    private delegate long Decoder(byte[] batch, byte* source, byte* target);

    public static void Measure(BenchOptions options)
    {
        using Codecs codecs = new();
        Console.WriteLine($"# GB of output per second of CPU time, medians of {options.Runs} runs");
        Compare(options, codecs.Find(CompressionCode.Lz4)!, level: 0, Liblz4());
        Compare(options, codecs.Find(CompressionCode.Zstd)!, level: 3, Libzstd());
        Compare(options, codecs.Find(CompressionCode.Gzip)!, level: 6, Libdeflate());

        using BatchIntake intake = new();
        Decoder validate = (batch, _, _) => intake.Take(batch, new IntakeRules()).Fault == IntakeFault.None ? BatchBytes : -1;
        foreach (CompressionCode code in (CompressionCode[])[CompressionCode.Lz4, CompressionCode.Zstd])
        {
            byte[][] batches = [.. Enumerable.Range(0, Batches).Select(seed => Produced(codecs.Find(code)!, Orders(seed)))];
            string rate = Median([.. Enumerable.Range(0, options.Runs).Select(_ => Rate(validate, batches, options.Time))]);
            Console.WriteLine($"{code,-5} validation of a produced batch, compressed to {batches[0].Length * 100 / BatchBytes} %: {rate}");
        }
    }

    /// <summary>Returns a batch of 1 KiB records whose frame declares no size, as a streaming compressor writes it.</summary>
    private static byte[] Produced(ICodec codec, byte[] values)
    {
        using BatchBuilder builder = new(ArrayPool<byte>.Shared);
        foreach (byte[] value in values.Chunk(1024))
        {
            builder.Add(default, value.AsSpan());
        }

        Span<byte> plain = builder.Seal(Offset.Zero);
        byte[] frame = new byte[plain.Length];
        frame = frame[..codec.Compress(plain[BatchHeader.Bytes..], frame, level: 1)];

        // Both new frame headers specify 256 KiB, as lz4's block size and as zstd's window.
        byte[] batch = codec.Code == CompressionCode.Lz4
            ? [.. plain[..BatchHeader.Bytes], .. frame[..4], 0x60, 0x50, 0xFB, .. frame[15..]]
            : [.. plain[..BatchHeader.Bytes], .. frame[..4], 0x00, 0x40, .. frame[9..]];
        (new BatchReader(plain).Header with { Attributes = (short)codec.Code }).Seal(batch);
        return batch;
    }

    private static string Median(double[] rates) => rates.Order().ElementAt(rates.Length / 2).ToString("F2", CultureInfo.InvariantCulture);

    private static void Compare(BenchOptions options, ICodec codec, int level, Decoder? native)
    {
        byte[] buffer = new byte[BatchBytes];
        byte[][] batches = [.. Enumerable.Range(0, Batches).Select(seed => buffer[..codec.Compress(Orders(seed), buffer, level)])];
        Decoder bundled = (batch, source, target) =>
            codec.Decompress(batch, new(target, BatchBytes), out int written) == DecompressStatus.Done ? written : -1;
        _ = Rate(bundled, batches, options.Time); // Warms up the JIT compiler.
        (double Bundled, double Native)[] runs = [.. Enumerable.Range(0, options.Runs)
            .Select(_ => (Rate(bundled, batches, options.Time), native is null ? 0 : Rate(native, batches, options.Time)))];
        Console.WriteLine($"{codec.Code,-5} Walrus {Median([.. runs.Select(run => run.Bundled)])}  "
            + $"C library {(native is null ? "not installed" : Median([.. runs.Select(run => run.Native)]))}");
    }

    private static double Rate(Decoder decode, byte[][] batches, TimeSpan time)
    {
        byte[] output = new byte[BatchBytes];
        TimeSpan start = Environment.CpuUsage.TotalTime;
        long bytes = 0;
        while (Environment.CpuUsage.TotalTime - start < time)
        {
            foreach (byte[] batch in batches)
            {
                fixed (byte* source = batch, target = output)
                {
                    bytes += decode(batch, source, target) == BatchBytes
                        ? BatchBytes
                        : throw new InvalidDataException("A batch did not decompress to its original size.");
                }
            }
        }

        return bytes / (Environment.CpuUsage.TotalTime - start).TotalNanoseconds;
    }

    private static byte[] Orders(int seed)
    {
        (Random random, StringBuilder text) = (new(seed), new());
        while (text.Length < BatchBytes)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $$"""{"id":"{{random.Next():x8}}","account":{{random.Next(99_999)}},"state":"delivered","items":{{random.Next(500)}},""");
            text.Append("\"carrier\":\"standard parcel\"}");
        }

        return Encoding.ASCII.GetBytes(text.ToString(0, BatchBytes));
    }

    private static Decoder? Liblz4()
    {
        const int BlockAt = 19; // The frame has one block, which follows the frame header and the block's length.
        var decode = (delegate* unmanaged<byte*, byte*, int, int, int>)Export("liblz4.so.1", "LZ4_decompress_safe");
        return decode is null ? null : (batch, source, target) => decode(
            source + BlockAt, target, BinaryPrimitives.ReadInt32LittleEndian(batch.AsSpan(BlockAt - sizeof(int))), BatchBytes);
    }

    private static Decoder? Libzstd()
    {
        var create = (delegate* unmanaged<nint>)Export("libzstd.so.1", "ZSTD_createDCtx");
        var decode = (delegate* unmanaged<nint, byte*, nint, byte*, nint, nint>)Export("libzstd.so.1", "ZSTD_decompressDCtx");
        nint context = create is null ? 0 : create();
        return context == 0 ? null : (batch, source, target) => decode(context, target, BatchBytes, source, batch.Length);
    }

    private static Decoder? Libdeflate()
    {
        const string Library = "libdeflate.so.0";
        var create = (delegate* unmanaged<nint>)Export(Library, "libdeflate_alloc_decompressor");
        var decode = (delegate* unmanaged<nint, byte*, nint, byte*, nint, nint*, int>)Export(Library, "libdeflate_gzip_decompress");
        nint context = create is null ? 0 : create();
        return context == 0
            ? null
            : (batch, source, target) => decode(context, source, batch.Length, target, BatchBytes, null) == 0 ? BatchBytes : -1;
    }

    private static nint Export(string library, string function) =>
        NativeLibrary.TryLoad(library, out nint handle) ? NativeLibrary.GetExport(handle, function) : 0;
}
