using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace Walrus.Protocol;

/// <summary>
/// What follows the <c>OK </c> of TAKE and RECEIVE: a line with the number of entries, then for each a line with partition, offset, count, receipt and the
/// bytes of its payload, one blank between them, and the payload followed by a line feed.
/// </summary>
public static class DeliveredEntries
{
    private const byte LineEnd = (byte)'\n';
    private const byte Space = (byte)' ';
    private const int Words = 5;
    private const int PieceBytes = 256 * 1024; // Each piece is a system call, and wakes the receiver.

    /// <summary>Bytes that <see cref="Write"/> writes.</summary>
    public static int Measure(IReadOnlyList<DeliveredEntry> entries)
    {
        ArgumentNullException.ThrowIfNull(entries);
        int bytes = Digits(entries.Count) + 1;
        for (int i = 0; i < entries.Count; i++)
        {
            bytes = checked(bytes + HeadBytes(entries[i]) + entries[i].Payload.Length + 1);
        }

        return bytes;
    }

    /// <summary>Writes entries in a few large pieces: an answer may be half a megabyte, and is copied once.</summary>
    public static void Write(IBufferWriter<byte> output, IReadOnlyList<DeliveredEntry> entries) => WriteMeasured(output, entries, Measure(entries));

    /// <summary>As <see cref="Write"/>, of entries that <see cref="Measure"/> gave <paramref name="bytes"/> for.</summary>
    internal static void WriteMeasured(IBufferWriter<byte> output, IReadOnlyList<DeliveredEntry> entries, int bytes)
    {
        ArgumentNullException.ThrowIfNull(output);
        int left = bytes;
        int wanted = Digits(entries.Count) + 1;
        Span<byte> piece = output.GetSpan(Math.Max(wanted, Math.Min(left, PieceBytes)));
        _ = Utf8.TryWrite(piece, CultureInfo.InvariantCulture, $"{entries.Count}\n", out int used);
        for (int i = 0; i < entries.Count; i++)
        {
            DeliveredEntry entry = entries[i];
            wanted = HeadBytes(entry) + entry.Payload.Length + 1;
            if (piece.Length - used < wanted)
            {
                output.Advance(used);
                left -= used;
                piece = output.GetSpan(Math.Max(wanted, Math.Min(left, PieceBytes)));
                used = 0;
            }

            Span<byte> room = piece.Slice(used, wanted);
            entry.Payload.Span.CopyTo(WriteHead(room, entry));
            room[^1] = LineEnd;
            used += wanted;
        }

        output.Advance(used);
    }

    /// <summary>The entries, whose payloads are slices of <paramref name="bytes"/>; null when these are not the bytes of any.</summary>
    public static IReadOnlyList<DeliveredEntry>? TryParse(ReadOnlyMemory<byte> bytes)
    {
        ReadOnlyMemory<byte> rest = bytes;
        if (!TryLine(ref rest, out string line) || !TryNumber(line, Limits.GroupEntriesMax, out long count))
        {
            return null;
        }

        List<DeliveredEntry> entries = [];
        for (long i = 0; i < count; i++)
        {
            if (!TryLine(ref rest, out string head) || head.Split(' ') is not { Length: Words } words
                || !TryNumber(words[0], int.MaxValue, out long partition)
                || !TryNumber(words[1], long.MaxValue, out long offset)
                || !TryNumber(words[2], int.MaxValue, out long times)
                || words[3].Length == 0
                || !TryNumber(words[4], int.MaxValue, out long length)
                || rest.Length <= length || rest.Span[(int)length] != LineEnd)
            {
                return null;
            }

            entries.Add(new DeliveredEntry((int)partition, offset, (int)times, words[3], rest[..(int)length]));
            rest = rest[((int)length + 1)..];
        }

        return rest.IsEmpty ? entries : null;
    }

    private static bool TryNumber(string text, long max, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number <= max;

    private static int HeadBytes(in DeliveredEntry entry) =>
        Digits(entry.Partition) + Digits(entry.Offset) + Digits(entry.Count) + entry.Receipt.Length + Digits(entry.Payload.Length) + Words;

    /// <summary>Returns the room behind the head's line.</summary>
    private static Span<byte> WriteHead(Span<byte> room, in DeliveredEntry entry)
    {
        room = WriteNumber(WriteNumber(WriteNumber(room, entry.Partition, Space), entry.Offset, Space), entry.Count, Space);
        int receiptBytes = Encoding.UTF8.GetBytes(entry.Receipt, room);
        room[receiptBytes] = Space;
        return WriteNumber(room[(receiptBytes + 1)..], entry.Payload.Length, LineEnd);
    }

    private static Span<byte> WriteNumber(Span<byte> room, long number, byte end)
    {
        _ = Utf8Formatter.TryFormat(number, room, out int digits);
        room[digits] = end;
        return room[(digits + 1)..];
    }

    private static int Digits(long number)
    {
        int digits = 1;
        for (ulong bound = 10; number > 0 && (ulong)number >= bound; bound *= 10)
        {
            digits++;
        }

        return digits;
    }

    private static bool TryLine(ref ReadOnlyMemory<byte> rest, out string line)
    {
        int end = rest.Span.IndexOf(LineEnd);
        line = end < 0 ? "" : Encoding.ASCII.GetString(rest.Span[..end]);
        rest = end < 0 ? rest : rest[(end + 1)..];
        return end >= 0;
    }
}
