namespace Walrus.Cluster.Metadata;

/// <summary>Encodes a partition's loss (docs/internals/formats/metadata.md).</summary>
internal static class LossCodec
{
    public static MetadataWriter Write(this MetadataWriter into, PartitionLoss loss) =>
        into.Number(loss.From.Value).Number(loss.ResumeAt.Value).Number(loss.Time.UnixMilliseconds);

    public static PartitionLoss ReadLoss(this ref MetadataReader from)
    {
        PartitionLoss loss = new(new Offset(from.Number()), new Offset(from.Number()), new EntryTimestamp(from.Number()));
        return from.Checked(loss, loss.From <= loss.ResumeAt);
    }
}
