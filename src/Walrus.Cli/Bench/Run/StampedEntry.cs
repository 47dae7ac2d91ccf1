using System.Buffers;
using System.Buffers.Text;
using System.Globalization;

namespace Walrus.Cli.Bench.Run;

/// <summary>A reusable benchmark payload: a 19-digit send timestamp followed by filler.</summary>
internal sealed class StampedEntry
{
    /// <summary>Minimum entry size. The first 19 bytes hold the scheduled send time.</summary>
    public const int BytesMin = 20;

    /// <summary>Maximum entry size. Fits the default frame size.</summary>
    public const int BytesMax = 1_000_000;

    private const int Digits = 19;
    private static readonly StandardFormat Form = new('D', Digits);
    private readonly byte[] _bytes;

    /// <summary>Creates a payload of the given size, which must be at least <see cref="BytesMin"/> bytes.</summary>
    public StampedEntry(int bytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(bytes, BytesMin);
        _bytes = new byte[bytes];

        // Use varied text, so that compression does not remove the payload entirely.
        for (var i = 0; i < bytes; i++)
        {
            _bytes[i] = (byte)('a' + (((i * 7) + (i / 26)) % 26));
        }
    }

    /// <summary>Writes the timestamp and returns the payload, which is valid until the next call.</summary>
    public ReadOnlyMemory<byte> With(long stamp)
    {
        Utf8Formatter.TryFormat(stamp, _bytes, out _, Form);
        return _bytes;
    }

    /// <summary>Parses a payload's timestamp, or returns null.</summary>
    public static long? StampOf(ReadOnlySpan<byte> entry) =>
        entry.Length >= BytesMin
            && long.TryParse(entry[..Digits], NumberStyles.None, CultureInfo.InvariantCulture, out var stamp) ? stamp : null;
}
