using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>A record's place in the delivery order: by due time, and then by offset.</summary>
internal readonly record struct DueKey(long Time, Offset Offset) : IComparable<DueKey>
{
    /// <summary>Follows the key of every record.</summary>
    public static DueKey None { get; } = new(long.MaxValue, Offset.Zero);

    public static bool operator <(DueKey left, DueKey right) => left.CompareTo(right) < 0;

    public static bool operator >(DueKey left, DueKey right) => left.CompareTo(right) > 0;

    public static DueKey Of(Entry record, long delayMs) => new(record.DueTime(delayMs), record.Offset);

    public static DueKey Min(DueKey left, DueKey right) => left < right ? left : right;

    public int CompareTo(DueKey other) => Time != other.Time ? Time.CompareTo(other.Time) : Offset.CompareTo(other.Offset);
}

/// <summary>
/// States that each record below <paramref name="End"/> is delivered if its key is at most <paramref name="Watermark"/>. Keys are computed
/// with <paramref name="DelayMs"/>, so the statement stays true when the topic's delay changes.
/// </summary>
internal readonly record struct ScheduleStep(Offset End, DueKey Watermark, long DelayMs)
{
    /// <summary>The statement does not apply to the records with one of these faults, which the target has rejected.</summary>
    public RecordFaults Excluded { get; init; }

    public bool Covers(Entry record) =>
        record.Offset < End && !(DueKey.Of(record, DelayMs) > Watermark)
        && (Excluded == RecordFaults.None || (ScheduledRecords.FaultsOf(record) & Excluded) == RecordFaults.None);

    public bool Covers(ScheduleStep other) =>
        other.DelayMs == DelayMs && other.End <= End && !(other.Watermark > Watermark) && other.Excluded.HasFlag(Excluded);
}

/// <summary>
/// The delivered records of a schedule topic's partition: all below <paramref name="Start"/>, and those that a step covers. A checkpoint
/// stores it in the partition itself (docs/internals/formats/schedules.md).
/// </summary>
internal sealed record ScheduleProgress(Offset Start, ImmutableArray<ScheduleStep> Steps)
{
    /// <summary>Dropping a step can repeat records, but never loses one.</summary>
    public const int StepsMax = 256;

    private const int TextBytesMax = 100 * StepsMax;
    private const long PlainVersion = 1;

    /// <summary>Each step has a fifth number, its excluded faults.</summary>
    private const long ExcludingVersion = 2;

    public static ScheduleProgress None { get; } = new(Offset.Zero, []);

    /// <summary>Returns null unless the record is a checkpoint that describes only records before itself.</summary>
    public static ScheduleProgress? TryRead(Entry record)
    {
        if (record.FindHeader(ScheduleNames.CheckpointHeader) is null || record.Value.Length > TextBytesMax)
        {
            return null;
        }

        long[] numbers = [.. Encoding.ASCII.GetString(record.Value.Span).Split(' ').Select(Parse)];
        long end = record.Offset.Value;
        if (numbers.Contains(-1) || numbers is not [PlainVersion or ExcludingVersion, var start, .. var rest] || start > end)
        {
            return null;
        }

        int width = WidthOf(numbers[0]);
        List<ScheduleStep> steps = [];
        foreach (long[] step in rest.Chunk(width))
        {
            long excluded = step.ElementAtOrDefault(4);
            if (step.Length != width || step[0] > end || step[3] > ScheduleSettings.DurationMsMax
                || excluded > (long)(RecordFaults.NoKey | RecordFaults.NoSpace))
            {
                return null;
            }

            steps.Add(new(new Offset(step[0]), new DueKey(step[1], new Offset(step[2])), step[3]) { Excluded = (RecordFaults)excluded });
        }

        return new ScheduleProgress(new Offset(start), [.. steps]);

        static long Parse(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long value) ? value : -1;
    }

    public Entry ToCheckpoint(LastCopy? last = null)
    {
        long version = Steps.Any(static step => step.Excluded != RecordFaults.None) ? ExcludingVersion : PlainVersion;
        List<long> numbers = [version, Start.Value];
        foreach (ScheduleStep step in Steps)
        {
            long[] all = [step.End.Value, step.Watermark.Time, step.Watermark.Offset.Value, step.DelayMs, (long)step.Excluded];
            numbers.AddRange(all[..WidthOf(version)]);
        }

        byte[] text = Encoding.ASCII.GetBytes(string.Join(' ', numbers));
        return new Entry(default, default, text) { Headers = [new(ScheduleNames.CheckpointHeader, last?.Encode() ?? [])] };
    }

    public bool IsPending(Entry record)
    {
        foreach (ScheduleStep step in Steps)
        {
            if (step.Covers(record))
            {
                return false;
            }
        }

        return record.Offset >= Start && record.FindHeader(ScheduleNames.CheckpointHeader) is null;
    }

    public ScheduleProgress RaiseTo(Offset start) => start <= Start ? this : new(start, Steps.RemoveAll(step => step.End <= start));

    /// <summary>Adds a step. <paramref name="pending"/> is at most the key of every pending record that the step applies to.</summary>
    public ScheduleProgress With(ScheduleStep added, DueKey pending)
    {
        // Without the higher watermark, a backfill from new to old would add a step with each batch.
        IEnumerable<DueKey> passed = Steps.Select(static step => step.Watermark).Where(watermark => watermark < pending);
        ScheduleStep raised = added with { Watermark = passed.Append(added.Watermark).Max() };
        return this with { Steps = [.. Steps.Where(step => !raised.Covers(step)).Append(raised).TakeLast(StepsMax)] };
    }

    private static int WidthOf(long version) => version == PlainVersion ? 4 : 5;
}
