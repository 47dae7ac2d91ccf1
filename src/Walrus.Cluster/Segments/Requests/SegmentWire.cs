using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// The common layout of replica messages (docs/internals/formats/segment-requests.md): version, code, two reserved bytes, the segment ID in
/// requests, and 64-bit fields.
/// </summary>
internal static class SegmentWire
{
    /// <summary>The size of the version, code and reserved bytes.</summary>
    public const int HeaderBytes = sizeof(byte) + sizeof(byte) + sizeof(ushort);

    /// <summary>The size of the header and the segment ID.</summary>
    public const int RequestBytes = HeaderBytes + ClusterFields.SegmentBytes;

    private const byte Version = 1;

    /// <summary>Decodes a message body.</summary>
    public delegate T Fields<out T>(ref SpanReader reader, byte code);

    public static byte[] Request(byte code, SegmentId segment, params ReadOnlySpan<long> numbers)
    {
        SpanWriter writer = Begin(code, RequestBytes + (numbers.Length * sizeof(long)), out byte[] bytes);
        writer.Segment(segment);
        writer.Numbers(numbers);
        return bytes;
    }

    public static byte[] Answer(byte code, params ReadOnlySpan<long> numbers)
    {
        SpanWriter writer = Begin(code, HeaderBytes + (numbers.Length * sizeof(long)), out byte[] bytes);
        writer.Numbers(numbers);
        return bytes;
    }

    /// <summary>Allocates a message of <paramref name="length"/> bytes and returns a writer after its header.</summary>
    public static SpanWriter Begin(byte code, int length, out byte[] bytes)
    {
        bytes = new byte[length];
        SpanWriter writer = new(bytes);
        writer.Byte(Version);
        writer.Byte(code);
        writer.UInt16(0);
        return writer;
    }

    /// <summary>Allocates a message that is a list of fixed-length entries, and returns a writer after its count.</summary>
    public static SpanWriter BeginList(byte code, int count, int entryBytes, out byte[] bytes)
    {
        SpanWriter writer = Begin(code, HeaderBytes + sizeof(int) + (count * entryBytes), out bytes);
        writer.Int32(count);
        return writer;
    }

    /// <summary>Reads a list's count. Fails the reader and returns 0 if the count exceeds the limit or the remaining bytes.</summary>
    public static int Count(this ref SpanReader reader, int max, int entryBytes) =>
        reader.Int32(Math.Min(max, reader.Remaining / entryBytes));

    /// <summary>
    /// Decodes the header and returns the reader, which is failed if the version is unknown or the code exceeds <paramref name="codeMax"/>.
    /// </summary>
    public static SpanReader Open(ReadOnlySpan<byte> bytes, byte codeMax, out byte code)
    {
        SpanReader reader = new(bytes);
        reader.Require(Version);
        code = reader.Byte(codeMax);
        reader.Require(0);
        reader.Require(0);
        return reader;
    }

    /// <summary>Decodes a message. Returns null if it is malformed or has trailing bytes.</summary>
    public static T? Read<T>(ReadOnlySpan<byte> bytes, byte codeMax, Fields<T> fields)
        where T : struct
    {
        SpanReader reader = Open(bytes, codeMax, out byte code);
        T message = fields(ref reader, code);
        return reader.IsComplete ? message : null;
    }

    public static void Numbers(this ref SpanWriter writer, params scoped ReadOnlySpan<long> numbers)
    {
        foreach (long number in numbers)
        {
            writer.Int64(number);
        }
    }
}
