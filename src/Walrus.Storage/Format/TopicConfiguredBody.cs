namespace Walrus.Storage.Format;

/// <summary>
/// A journal record for a topic's new retention policy: u32 ID of the topic's first partition, i64 maximum age in ms, i64 maximum bytes, u8
/// flag to delete consumed entries. A maximum of zero means unlimited.
/// </summary>
internal readonly record struct TopicConfiguredBody(PartitionId FirstPartition, RetentionPolicy Retention)
    : IRecordBody<TopicConfiguredBody>
{
    public const int FixedBytes = sizeof(uint) + sizeof(long) + sizeof(long) + sizeof(byte);

    public int Bytes => FixedBytes;

    /// <inheritdoc/>
    public static TopicConfiguredBody Read(ref SpanReader reader)
    {
        PartitionId first = new(reader.UInt32());
        long ageMilliseconds = reader.Int64();
        long bytes = reader.Int64();
        byte consumed = reader.Byte();
        if (reader.IsFailed || first == PartitionId.None || bytes < 0 || consumed > 1
            || ageMilliseconds < 0 || ageMilliseconds > (long)EntryTimestamp.RetentionAgeMax.TotalMilliseconds)
        {
            reader.Fail();
            return new TopicConfiguredBody(first, RetentionPolicy.Keep);
        }

        return new TopicConfiguredBody(first, new RetentionPolicy
        {
            AgeMax = ageMilliseconds == 0 ? null : TimeSpan.FromMilliseconds(ageMilliseconds),
            BytesMax = bytes == 0 ? null : bytes,
            DropsConsumed = consumed == 1,
        });
    }

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.UInt32(FirstPartition.Value);
        writer.Int64((long)(Retention.AgeMax?.TotalMilliseconds ?? 0));
        writer.Int64(Retention.BytesMax ?? 0);
        writer.Byte(Retention.DropsConsumed ? (byte)1 : (byte)0);
    }
}
