using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace Walrus.Protocol;

/// <summary>
/// Encodes TAKE and RECEIVE responses after <c>OK </c>. The first line is the entry count. Each entry has a line <c>partition offset count
/// receipt length</c>, which can end with <c>suspect</c>, then its payload and a line feed.
/// </summary>
internal static class DeliveredEntries
{
    private const byte LineEnd = (byte)'\n';
    private const byte Space = (byte)' ';
    private const int Words = 5;
    private const string SuspectWord = "suspect";

    /// <summary>Returns the number of bytes that <see cref="Write"/> writes for these entries.</summary>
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

    /// <summary>Writes the entries into one contiguous span of <paramref name="output"/>.</summary>
    public static void Write(IBufferWriter<byte> output, IReadOnlyList<DeliveredEntry> entries)
    {
        ArgumentNullException.ThrowIfNull(output);
        int bytes = Measure(entries);
        WriteInto(output.GetSpan(bytes), entries);
        output.Advance(bytes);
    }

    /// <summary>Writes into a span of at least <see cref="Measure"/> bytes.</summary>
    internal static void WriteInto(Span<byte> room, IReadOnlyList<DeliveredEntry> entries)
    {
        room = WriteNumber(room, entries.Count, LineEnd);
        for (int i = 0; i < entries.Count; i++)
        {
            DeliveredEntry entry = entries[i];
            room = WriteHead(room, entry);
            entry.Payload.Span.CopyTo(room);
            room[entry.Payload.Length] = LineEnd;
            room = room[(entry.Payload.Length + 1)..];
        }
    }

    /// <summary>Parses the entries, with payloads as slices of <paramref name="bytes"/>. Returns null if malformed.</summary>
    public static IReadOnlyList<DeliveredEntry>? TryParse(ReadOnlyMemory<byte> bytes)
    {
        ReadOnlyMemory<byte> rest = bytes;
        if (!TryLine(ref rest, out string line) || !TryNumber(line, QueueLimits.EntriesMax, out long count))
        {
            return null;
        }

        List<DeliveredEntry> entries = [];
        for (long i = 0; i < count; i++)
        {
            if (!TryLine(ref rest, out string head)
                || head.Split(' ') is not (({ Length: Words } or [_, _, _, _, _, SuspectWord]) and var words)
                || !TryNumber(words[0], int.MaxValue, out long partition)
                || !TryNumber(words[1], long.MaxValue, out long offset)
                || !TryNumber(words[2], int.MaxValue, out long times)
                || words[3].Length == 0
                || !TryNumber(words[4], int.MaxValue, out long length)
                || rest.Length <= length || rest.Span[(int)length] != LineEnd)
            {
                return null;
            }

            DeliveredEntry entry = new((int)partition, offset, (int)times, words[3], rest[..(int)length]);
            entries.Add(entry with { IsSuspect = words.Length > Words });
            rest = rest[((int)length + 1)..];
        }

        return rest.IsEmpty ? entries : null;
    }

    private static bool TryNumber(string text, long max, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number <= max;

    private static int HeadBytes(in DeliveredEntry entry) =>
        Digits(entry.Partition) + Digits(entry.Offset) + Digits(entry.Count) + entry.Receipt.Length + Digits(entry.Payload.Length) + Words
        + (entry.IsSuspect ? SuspectWord.Length + 1 : 0);

    /// <summary>Writes an entry's header line and returns the remaining space.</summary>
    private static Span<byte> WriteHead(Span<byte> room, scoped in DeliveredEntry entry)
    {
        room = WriteNumber(WriteNumber(WriteNumber(room, entry.Partition, Space), entry.Offset, Space), entry.Count, Space);
        int receiptBytes = Encoding.UTF8.GetBytes(entry.Receipt, room);
        room[receiptBytes] = Space;
        room = room[(receiptBytes + 1)..];
        if (!entry.IsSuspect)
        {
            return WriteNumber(room, entry.Payload.Length, LineEnd);
        }

        room = WriteNumber(room, entry.Payload.Length, Space);
        int wordBytes = Encoding.ASCII.GetBytes(SuspectWord, room);
        room[wordBytes] = LineEnd;
        return room[(wordBytes + 1)..];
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
