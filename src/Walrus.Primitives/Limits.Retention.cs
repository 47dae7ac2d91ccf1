namespace Walrus;

/// <content>Retention, and the background work on packs.</content>
public static partial class Limits
{
    /// <summary>The longest age that a topic's retention takes: a hundred years, which leaves dates computable.</summary>
    public static readonly TimeSpan RetentionAgeMax = TimeSpan.FromDays(36_525);

    /// <summary>How often retention is looked at by default: what is due goes at most about this late.</summary>
    public static readonly TimeSpan RetentionIntervalDefault = TimeSpan.FromSeconds(30);

    /// <summary>How exactly a store writes down when it got its entries.</summary>
    public static readonly TimeSpan StoredTimeStep = TimeSpan.FromSeconds(1);

    /// <summary>Entries whose times differ by less than their age over this are told apart no more.</summary>
    public const int StoredTimeShare = 16;

    /// <summary>The most times that are kept of a partition: enough for years of traffic.</summary>
    public const int StoredSpansMax = 512;

    /// <summary>The share of a journal file that these times may take in its checkpoint (one part in this many).</summary>
    public const int StoredTimesShareOfFile = 64;

    /// <summary>
    /// How far the machine's clock may have moved since the newest entry when a store is opened. Beyond it nothing goes by age for <see cref="ClockDoubt"/>.
    /// </summary>
    public static readonly TimeSpan ClockGapMax = TimeSpan.FromDays(1);

    /// <summary>How long an operator has to correct a wrong clock.</summary>
    public static readonly TimeSpan ClockDoubt = TimeSpan.FromHours(1);

    /// <summary>The shortest interval: each look walks all topics that have a bound.</summary>
    public static readonly TimeSpan RetentionIntervalMin = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest interval.</summary>
    public static readonly TimeSpan RetentionIntervalMax = TimeSpan.FromDays(1);

    /// <summary>
    /// Bytes in every journal file, at least, that only records which free disk space may use: on a full disk a topic can still be trimmed or deleted.
    /// </summary>
    public const int JournalFreeingReserveBytes = 2 * 1024;

    /// <summary>
    /// The share of a larger journal file that is kept for them (one part in this many): a pack is dead only when the last of its partitions has been trimmed,
    /// and this is room to trim as many as the file has kilobytes, four times over at a full disk.
    /// </summary>
    public const int JournalFreeingShareOfFile = 64;

    /// <summary>Packs that one merge takes in: one buffer and one open file each.</summary>
    public const int PacksMergedMax = 16;

    /// <summary>Neighbouring packs of about one size that are worth a merge: the larger, the less is written again and the more packs there are.</summary>
    public const int PacksMergedMin = 8;

    /// <summary>
    /// Packs that a store may have before those are merged, too, whose entries lie in long runs already: writing them once more costs as much as all else that
    /// was done with them, and saves a few opened files. Most topics give up their old entries before there are so many.
    /// </summary>
    public const int PacksLeftMax = 1_024;

    /// <summary>Bytes of a partition in one pack from which on a reader gains nothing from a longer run.</summary>
    public const int PackRunLongBytes = 1024 * 1024;

    /// <summary>The share of neighbouring packs, one part in this many, that has to lie in shorter runs to be worth a merge.</summary>
    public const int PackShortRunShare = 16;

    /// <summary>Bytes of the largest pack that merging makes: 100 GB then lie in a few dozen packs, and rewriting one is a matter of seconds.</summary>
    public const long MergedPackBytesMax = 4L * 1024 * 1024 * 1024;

    /// <summary>
    /// The share of a pack, in percent, from which its dead bytes make it worth rewriting: each byte freed costs then at most one byte written.
    /// </summary>
    public const int PackDeadPercentMax = 50;

    /// <summary>Dead bytes of a run from which giving their blocks back pays for the call.</summary>
    public const int PackHoleBytesMin = 256 * 1024;

    /// <summary>Bytes a second that background work on packs reads and writes by default: a tenth of what such disks do, so appends hardly notice.</summary>
    public const long BackgroundBytesPerSecondDefault = 128L * 1024 * 1024;

    /// <summary>The slowest background work that can be asked for.</summary>
    public const long BackgroundBytesPerSecondMin = 64 * 1024;

    /// <summary>Pack files that are open at a time: most readers come back to the same few, and a process's descriptors are often bounded at 1,024.</summary>
    public const int OpenPackFilesMax = 256;

    /// <summary>How often background work that yields to packing checks whether it may continue, unless it is woken earlier.</summary>
    public static readonly TimeSpan TenderPatience = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest that background work rests after a look that found little to do: then what became due meanwhile gets its turn.</summary>
    public static readonly TimeSpan TenderRestMax = TimeSpan.FromSeconds(1);

    /// <summary>How long after a merge that found no room the next one is tried: one that fails costs reads and writes that appends could use.</summary>
    public static readonly TimeSpan MergeRetryDelay = TimeSpan.FromMinutes(1);
}
