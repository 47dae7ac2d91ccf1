namespace Walrus.Cluster;

/// <summary>
/// The layout that all messages about copies of segments share (docs/formats/segment-requests.md): version, a code, two reserved bytes; in a request the
/// segment; then numbers of eight bytes.
/// </summary>
internal static class SegmentWire
{
    /// <summary>Version, code, reserved.</summary>
    public const int HeaderBytes = sizeof(byte) + sizeof(byte) + sizeof(ushort);

    /// <summary>The header and the segment.</summary>
    public const int RequestBytes = HeaderBytes + ClusterFields.SegmentBytes;

    private const byte Version = 1;

    /// <summary>Reads what follows the header of a message.</summary>
    public delegate T Fields<out T>(ref SpanReader reader, byte code);

    /// <summary>A whole request.</summary>
    public static byte[] Request(byte code, SegmentId segment, params ReadOnlySpan<long> numbers)
    {
        SpanWriter writer = Begin(code, RequestBytes + (numbers.Length * sizeof(long)), out byte[] bytes);
        writer.Segment(segment);
        writer.Numbers(numbers);
        return bytes;
    }

    /// <summary>A whole answer.</summary>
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

    /// <summary>A reader after the header; it has failed when the header is of another version or its code is above <paramref name="codeMax"/>.</summary>
    public static SpanReader Open(ReadOnlySpan<byte> bytes, byte codeMax, out byte code)
    {
        SpanReader reader = new(bytes);
        reader.Require(Version);
        code = reader.Byte(codeMax);
        reader.Require(0);
        reader.Require(0);
        return reader;
    }

    /// <summary>A whole message; null when <see cref="Open"/> or a field fails, or bytes are left over.</summary>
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
