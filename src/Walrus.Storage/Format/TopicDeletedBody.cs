namespace Walrus.Storage.Format;

/// <summary>A topic deletion: u8 length and ASCII name, u32 first partition id. The id distinguishes topics that reuse a name.</summary>
internal readonly record struct TopicDeletedBody(TopicName Name, PartitionId FirstPartition) : IRecordBody<TopicDeletedBody>
{
    public int Bytes => sizeof(byte) + Name.Value.Length + sizeof(uint);

    /// <inheritdoc/>
    public static TopicDeletedBody Read(ref SpanReader reader)
    {
        TopicDeletedBody body = new(reader.TopicName(), new PartitionId(reader.UInt32()));
        return reader.Checked(body, body.FirstPartition != PartitionId.None);
    }

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.Name(Name.Value);
        writer.UInt32(FirstPartition.Value);
    }
}
