namespace Walrus.Storage.Format;

/// <summary>
/// A journal record for a new topic: u8 name length, ASCII name, u32 first partition ID, i32 partition count, i64 start offset. Partition
/// IDs are consecutive. In a metadata checkpoint, the start offset is 0, because separate items store each partition's offsets.
/// </summary>
internal readonly record struct TopicCreatedBody(TopicName Name, PartitionId FirstPartition, int Partitions, Offset Start = default)
    : IRecordBody<TopicCreatedBody>
{
    public int Bytes => sizeof(byte) + Name.Value.Length + sizeof(uint) + sizeof(int) + sizeof(long);

    /// <summary>Returns the store-wide ID of the topic's partition with the zero-based <paramref name="number"/>.</summary>
    public PartitionId IdOf(int number) => new(FirstPartition.Value + (uint)number);

    /// <inheritdoc/>
    public static TopicCreatedBody Read(ref SpanReader reader)
    {
        TopicCreatedBody body = new(reader.TopicName(), new PartitionId(reader.UInt32()), reader.Int32(), reader.Offset());
        bool isPossible = body.FirstPartition != PartitionId.None
            && body.Partitions is >= 1 and <= PartitionNumber.PartitionsMax
            && body.FirstPartition.Value <= uint.MaxValue - (uint)body.Partitions
            && body.Start.Value <= LogEngine.StartOffsetMax;
        return reader.Checked(body, isPossible);
    }

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.Name(Name.Value);
        writer.UInt32(FirstPartition.Value);
        writer.Int32(Partitions);
        writer.Int64(Start.Value);
    }
}
