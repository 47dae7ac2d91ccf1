namespace Walrus.Cluster.Metadata;

/// <summary>Encodes compaction state in snapshots and commands. Requires format level 2.</summary>
internal static class CompactionCodec
{
    private const byte HasLastSlot = 0x01;
    private const byte HasPending = 0x02;
    private const byte HasLast = 0x04;
    private const byte HasRequest = 0x08;
    private const byte HasTombstones = 0x10;
    private const byte HasTombstoneTime = 0x20;
    private const byte HasArrivals = 0x40;
    private const byte AllFields = 0x7F;

    public static MetadataWriter Write(this MetadataWriter into, CompactionState state)
    {
        into.Byte(FieldsOf(state)).NumberIfAny(state.LastSlot == default ? null : state.LastSlot.Value);
        if (state.Pending is { } pending)
        {
            into.Write(pending.Worker).Number(pending.Base.Value).Write(pending.Replicas);
        }

        if (state.Last is { } last)
        {
            into.Write(last);
        }

        into.NumberIfAny(state.RequestedEnd == Offset.Zero ? null : state.RequestedEnd.Value)
            .NumberIfAny(state.Tombstones?.End.Value)
            .NumberIfAny(state.Tombstones?.Since?.UnixMilliseconds);
        return state.Arrivals is { } arrivals
            ? into.List(arrivals.Marks, static (into, mark) => into.Number(mark.End.Value).Number(mark.Time.UnixMilliseconds))
            : into;
    }

    public static CompactionState ReadCompaction(this ref MetadataReader from)
    {
        byte fields = from.Byte(AllFields);
        if (fields == 0)
        {
            return CompactionState.None;
        }

        CompactionState state = new()
        {
            LastSlot = Has(HasLastSlot) ? from.ReadSegmentNumber() : default,
            Pending = Has(HasPending)
                ? new PendingCompaction(from.ReadNodeIncarnation(), new Offset(from.Number()), from.ReadReplicas())
                : null,
            Last = Has(HasLast) ? from.ReadCompactionResult() : null,
            RequestedEnd = new Offset(Has(HasRequest) ? from.Number() : 0),
            Tombstones = Has(HasTombstones)
                ? new TombstoneRange(new Offset(from.Number()), Has(HasTombstoneTime) ? new EntryTimestamp(from.Number()) : null)
                : null,
            Arrivals = Has(HasArrivals) ? new ArrivalTimes(from.List(ArrivalTimes.MarksMax, ReadMark)) : null,
        };
        return from.Checked(state, FieldsOf(state) == fields);

        bool Has(byte field) => (fields & field) != 0;
    }

    public static MetadataWriter Write(this MetadataWriter into, CompactionResult result) => into.Number(result.Segment.Value)
        .Number(result.CleanEnd.Value)
        .Number(result.FinishedAt.UnixMilliseconds)
        .Number((long)Math.Min(result.Duration.TotalMilliseconds, int.MaxValue))
        .Number(result.Retained)
        .Number(result.Removed);

    public static CompactionResult ReadCompactionResult(this ref MetadataReader from) => new(
        from.ReadSegmentNumber(),
        new Offset(from.Number()),
        new EntryTimestamp(from.Number()),
        TimeSpan.FromMilliseconds(from.Number(int.MaxValue)),
        from.Number(),
        from.Number());

    private static ArrivalMark ReadMark(ref MetadataReader from) => new(new Offset(from.Number()), new EntryTimestamp(from.Number()));

    private static byte FieldsOf(CompactionState state) => (byte)((state.LastSlot == default ? 0 : HasLastSlot)
        | (state.Pending is null ? 0 : HasPending)
        | (state.Last is null ? 0 : HasLast)
        | (state.RequestedEnd == Offset.Zero ? 0 : HasRequest)
        | (state.Tombstones is null ? 0 : HasTombstones)
        | (state.Tombstones?.Since is null ? 0 : HasTombstoneTime)
        | (state.Arrivals is null ? 0 : HasArrivals));
}
