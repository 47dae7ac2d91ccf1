namespace Walrus.Storage.Format;

/// <summary>
/// One element (such as a topic or a consumer position) of the metadata checkpoint at the start of each journal file. Encoded as a u8 type
/// tag followed by its fields.
/// </summary>
internal abstract record CheckpointItem(CheckpointItem.Tag Kind)
{
    private const int TagBytes = sizeof(byte);

    /// <summary>The type of a metadata checkpoint item. These values are stored on disk and must not change.</summary>
    internal enum Tag : byte
    {
        Counters = 1,
        Topic = 2,
        Partition = 3,
        Cursor = 4,
        Segment = 5,
        Pack = 6,
        TopicConfigured = 7,
        Value = 8,
        Clock = 9,
        Stored = 10,
    }

    /// <summary>The oldest on-disk format version that supports this item. Stores with an older version omit the item.</summary>
    public FormatLevel Since => this is Clock or Stored ? StoreLevels.Times : FormatLevel.First;

    /// <summary>Bytes of the item, tag included.</summary>
    public int Bytes => TagBytes + FieldBytes;

    private protected abstract int FieldBytes { get; }

    /// <summary>
    /// Parses the next item of a metadata checkpoint. If the item is invalid, marks <paramref name="reader"/> as failed and returns null.
    /// </summary>
    internal static CheckpointItem? Read(ref SpanReader reader)
    {
        CheckpointItem? item = (Tag)reader.Byte() switch
        {
            Tag.Counters => new Counters(new PartitionId(reader.UInt32()), new PackId(reader.UInt64())),
            Tag.Topic => new Topic(TopicCreatedBody.Read(ref reader)),
            Tag.Partition => Partition.ReadBounds(ref reader),
            Tag.Cursor => new Cursor(new PartitionId(reader.UInt32()), CursorMovedBody.Read(ref reader)),
            Tag.Segment => new Segment(new PartitionId(reader.UInt32()), SegmentSealedBody.Read(ref reader)),
            Tag.Pack => new Pack(PackPublishedBody.Read(ref reader)),
            Tag.TopicConfigured => new TopicConfigured(TopicConfiguredBody.Read(ref reader)),
            Tag.Value => new Value(ValueSetBody.Read(ref reader)),
            Tag.Clock => new Clock(StoreInstant.Read(ref reader)),
            Tag.Stored => new Stored(new PartitionId(reader.UInt32()), AppendTimeRange.Read(ref reader)),
            _ => null,
        };
        if (item is null or Cursor { Owner.Value: 0 } or Segment { Owner.Value: 0 } or Stored { Owner.Value: 0 }
            or Value { Body.Value.IsEmpty: true })
        {
            reader.Fail();
        }

        return reader.IsFailed ? null : item;
    }

    internal void Write(ref SpanWriter writer)
    {
        writer.Byte((byte)Kind);
        WriteFields(ref writer);
    }

    private protected abstract void WriteFields(ref SpanWriter writer);

    /// <summary>A store-wide checkpoint item, encoded like the body of the corresponding journal record.</summary>
    internal abstract record OfStore<TBody>(Tag Kind, TBody Body) : CheckpointItem(Kind)
        where TBody : struct, IRecordBody<TBody>
    {
        private protected override int FieldBytes => Body.Bytes;

        private protected override void WriteFields(ref SpanWriter writer) => Body.Write(ref writer);
    }

    /// <summary>An item encoded as a u32 partition id followed by a record body.</summary>
    internal abstract record OfPartition<TBody>(Tag Kind, PartitionId Owner, TBody Body) : CheckpointItem(Kind)
        where TBody : struct, IRecordBody<TBody>
    {
        private protected override int FieldBytes => sizeof(uint) + Body.Bytes;

        private protected override void WriteFields(ref SpanWriter writer)
        {
            writer.UInt32(Owner.Value);
            Body.Write(ref writer);
        }
    }

    /// <summary>The next IDs to assign, to a partition (u32) and to a data file (u64).</summary>
    internal sealed record Counters(PartitionId NextPartition, PackId NextPack) : CheckpointItem(Tag.Counters)
    {
        private protected override int FieldBytes => sizeof(uint) + sizeof(ulong);

        private protected override void WriteFields(ref SpanWriter writer)
        {
            writer.UInt32(NextPartition.Value);
            writer.UInt64(NextPack.Value);
        }
    }

    internal sealed record Topic(TopicCreatedBody Body) : OfStore<TopicCreatedBody>(Tag.Topic, Body);

    /// <summary>
    /// A checkpoint item for a partition: u32 partition ID, i64 log start offset, i64 log end offset, i32 number of the oldest segment, i64
    /// base offset of that segment. The base offset may be below the log start offset.
    /// </summary>
    internal sealed record Partition(PartitionId Id, Offset Start, Offset End, SegmentNumber FirstSegment, Offset FirstBase)
        : CheckpointItem(Tag.Partition)
    {
        private protected override int FieldBytes => sizeof(uint) + sizeof(long) + sizeof(long) + sizeof(int) + sizeof(long);

        private bool IsPossible =>
            Id != PartitionId.None && Start <= End && FirstSegment.Value >= SegmentNumber.First.Value && FirstBase <= End;

        /// <summary>Parses a partition's ID, start and end offsets and oldest segment. Returns null if they are inconsistent.</summary>
        internal static Partition? ReadBounds(ref SpanReader reader)
        {
            Partition item = new(
                new PartitionId(reader.UInt32()), reader.Offset(), reader.Offset(), new SegmentNumber(reader.Int32()), reader.Offset());
            return item.IsPossible ? item : null;
        }

        private protected override void WriteFields(ref SpanWriter writer)
        {
            writer.UInt32(Id.Value);
            writer.Int64(Start.Value);
            writer.Int64(End.Value);
            writer.Int32(FirstSegment.Value);
            writer.Int64(FirstBase.Value);
        }
    }

    internal sealed record Cursor(PartitionId Owner, CursorMovedBody Body) : OfPartition<CursorMovedBody>(Tag.Cursor, Owner, Body);

    internal sealed record Segment(PartitionId Owner, SegmentSealedBody Body) : OfPartition<SegmentSealedBody>(Tag.Segment, Owner, Body);

    internal sealed record Pack(PackPublishedBody Body) : OfStore<PackPublishedBody>(Tag.Pack, Body);

    /// <summary>A checkpoint item for one of the store's key-value pairs. The value is never empty.</summary>
    internal sealed record Value(ValueSetBody Body) : OfStore<ValueSetBody>(Tag.Value, Body);

    /// <summary>The store's retention clock and the system clock when the metadata checkpoint was written.</summary>
    internal sealed record Clock(StoreInstant Body) : OfStore<StoreInstant>(Tag.Clock, Body);

    /// <summary>A checkpoint item that stores when one offset range of a partition was appended. These items are in offset order.</summary>
    internal sealed record Stored(PartitionId Owner, AppendTimeRange Body) : OfPartition<AppendTimeRange>(Tag.Stored, Owner, Body)
    {
        public const int TotalBytes = TagBytes + sizeof(uint) + AppendTimeRange.FixedBytes;
    }

    /// <summary>A checkpoint item for a topic's non-default retention policy. It follows the item that defines the topic.</summary>
    internal sealed record TopicConfigured(TopicConfiguredBody Body) : OfStore<TopicConfiguredBody>(Tag.TopicConfigured, Body);
}
