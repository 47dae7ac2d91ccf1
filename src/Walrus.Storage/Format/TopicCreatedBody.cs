namespace Walrus.Storage.Format;

/// <summary>A topic came to be: u8 length and ASCII of its name, u32 first partition id, i32 partitions (their ids follow one another), i64 start.</summary>
/// <param name="Name">Its name.</param>
/// <param name="FirstPartition">The id of partition 0; never none.</param>
/// <param name="Partitions">1 to <see cref="Limits.TopicPartitionsMax"/>.</param>
/// <param name="Start">
/// The offset of the first entry of each partition, at most <see cref="Limits.StartOffsetMax"/>. 0 in a checkpoint, whose partitions say it themselves.
/// </param>
internal readonly record struct TopicCreatedBody(TopicName Name, PartitionId FirstPartition, int Partitions, Offset Start = default) : IRecordBody<TopicCreatedBody>
{
    /// <summary>Bytes of the body.</summary>
    public int Bytes => sizeof(byte) + Name.Value.Length + sizeof(uint) + sizeof(int) + sizeof(long);

    /// <summary>The id of the topic's partition <paramref name="number"/>, from 0.</summary>
    public PartitionId IdOf(int number) => new(FirstPartition.Value + (uint)number);

    /// <inheritdoc/>
    public static TopicCreatedBody Read(ref SpanReader reader)
    {
        TopicCreatedBody body = new(reader.TopicName(), new PartitionId(reader.UInt32()), reader.Int32(), reader.Offset());
        bool isPossible = body.FirstPartition != PartitionId.None
            && body.Partitions is >= 1 and <= Limits.TopicPartitionsMax
            && body.FirstPartition.Value <= uint.MaxValue - (uint)body.Partitions
            && body.Start.Value <= Limits.StartOffsetMax;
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
