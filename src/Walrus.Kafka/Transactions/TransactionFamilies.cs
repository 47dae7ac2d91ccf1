using System.Runtime.InteropServices;

namespace Walrus.Kafka.Transactions;

/// <summary>
/// Groups a coordinator's transactional IDs by application, so that one that creates many IDs bears the consequences itself. A family is
/// the IDs with the same prefix, such as <c>clicks-job-</c> in Flink's <c>clicks-job-3-1207</c>. Not thread-safe.
/// </summary>
internal sealed class TransactionFamilies
{
    /// <summary>A family is large if it has this size, and at least a sixteenth of the size of the largest.</summary>
    private const int LargeBytesMin = 16 * 1024;
    private const int LargeShare = 16;

    private readonly Dictionary<byte, Family> _families = [];

    public int IdleCount { get; private set; }

    /// <summary>The IDs without an unfinished transaction, longest idle first.</summary>
    public IEnumerable<TransactionEntry> Idle => _families.Values.SelectMany(IdleOf).OrderBy(static entry => entry.ChangedAt);

    /// <summary>The longest idle ID of each large family, starting with the largest.</summary>
    public IEnumerable<TransactionEntry> OldestOfLarge
    {
        get
        {
            long min = Math.Max(LargeBytesMin, _families.Values.Select(static family => family.Bytes).DefaultIfEmpty().Max() / LargeShare);
            return from family in _families.Values
                   where family.Bytes >= min && family.Oldest is not null
                   orderby family.Bytes descending
                   select family.Oldest;
        }
    }

    /// <summary>
    /// The number of an ID's family: a hash of the words before its first digit. The hash bounds the number of families. Applications that
    /// share a number lose only their protection from each other.
    /// </summary>
    public static byte NumberOf(string id)
    {
        ReadOnlySpan<char> prefix = id.AsSpan().IndexOfAnyInRange('0', '9') is var digit and >= 0 ? id.AsSpan(0, digit) : id;

        // The letters directly before the digit may be the start of a hexadecimal number.
        return (byte)Crc32C.Compute(MemoryMarshal.AsBytes(prefix.Length < id.Length ? prefix.TrimEnd("abcdefABCDEF") : prefix));
    }

    public long BytesOf(byte family) => _families.GetValueOrDefault(family)?.Bytes ?? 0;

    /// <summary>Returns the idle IDs whose last change was at or before <paramref name="time"/>.</summary>
    public IEnumerable<TransactionEntry> IdleSince(TimeSpan time) =>
        _families.Values.SelectMany(family => IdleOf(family).TakeWhile(entry => entry.ChangedAt <= time));

    /// <summary>Adds an entry that has just changed. Its phase and size must stay the same until <see cref="Remove"/>.</summary>
    public void Add(TransactionEntry entry)
    {
        Family family = CollectionsMarshal.GetValueRefOrAddDefault(_families, entry.Family, out _) ??= new Family();
        family.Bytes += entry.Bytes;
        if (!entry.State.IsUnfinished)
        {
            Link(family, family.Newest, entry);
            Link(family, entry, null);
            IdleCount++;
        }
    }

    public void Remove(TransactionEntry entry)
    {
        Family family = _families[entry.Family];
        family.Bytes -= entry.Bytes;
        if (!entry.State.IsUnfinished)
        {
            Link(family, entry.Older, entry.Newer);
            (entry.Older, entry.Newer) = (null, null);
            IdleCount--;
        }
    }

    private static IEnumerable<TransactionEntry> IdleOf(Family family)
    {
        for (TransactionEntry? entry = family.Oldest; entry is not null; entry = entry.Newer)
        {
            yield return entry;
        }
    }

    /// <summary>Makes two entries neighbours. Null stands for an end of the list.</summary>
    private static void Link(Family family, TransactionEntry? older, TransactionEntry? newer)
    {
        older?.Newer = newer;
        newer?.Older = older;
        family.Oldest = older is null ? newer : family.Oldest;
        family.Newest = newer is null ? older : family.Newest;
    }

    private sealed class Family
    {
        public long Bytes { get; set; }

        public TransactionEntry? Oldest { get; set; }

        public TransactionEntry? Newest { get; set; }
    }
}
