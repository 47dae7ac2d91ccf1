namespace Walrus.Storage.Format;

/// <summary>A topic was deleted with all its partitions: u8 length and ASCII of its name, u32 first partition id.</summary>
/// <param name="Name">Its name, which may be given again.</param>
/// <param name="FirstPartition">The id of its partition 0, which may not: so an older topic of the same name is told from a newer one.</param>
internal readonly record struct TopicDeletedBody(TopicName Name, PartitionId FirstPartition) : IRecordBody<TopicDeletedBody>
{
    /// <summary>Bytes of the body.</summary>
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
