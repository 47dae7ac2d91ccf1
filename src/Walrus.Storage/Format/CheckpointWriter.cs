namespace Walrus.Storage.Format;

/// <summary>
/// Splits a checkpoint into the bodies of <see cref="RecordKind.CheckpointPart"/> records. Each body holds a zero-based u32 part number, a
/// u8 flag (1 in the last part, otherwise 0), and whole items. A body has at most <see cref="RecordFrame.CheckpointPartBytesMax"/> bytes.
/// </summary>
internal static class CheckpointWriter
{
    /// <summary>The size of the prefix of each checkpoint record's body: a sequence number and a flag that marks the last record.</summary>
    public const int PartHeaderBytes = sizeof(uint) + sizeof(byte);

    /// <summary>Encodes a checkpoint as padded records that must be written directly after the journal file header.</summary>
    public static IReadOnlyList<byte[]> Records(
        IReadOnlyList<CheckpointItem> items, Generation generation, JournalPosition flushedTo, ChecksumSeed salt)
    {
        List<byte[]> records = [];
        int position = JournalFileHeader.Bytes;
        foreach (byte[] part in Split(items))
        {
            byte[] record = new byte[RecordFrame.PaddedBytes(RecordFrame.Bytes + part.Length)];
            part.CopyTo(record, RecordFrame.Bytes);
            RecordFrame.Write(
                record.AsSpan(0, RecordFrame.Bytes + part.Length),
                RecordKind.CheckpointPart,
                default,
                generation,
                flushedTo,
                salt.At(position));
            records.Add(record);
            position += record.Length;
        }

        return records;
    }

    /// <summary>Splits the items into record bodies, in order. Always returns at least one.</summary>
    public static IReadOnlyList<byte[]> Split(IReadOnlyList<CheckpointItem> items)
    {
        List<byte[]> parts = [];
        int first = 0;
        do
        {
            int end = first;
            int bytes = PartHeaderBytes;
            while (end < items.Count && bytes + items[end].Bytes <= RecordFrame.CheckpointPartBytesMax)
            {
                bytes += items[end].Bytes;
                end++;
            }

            byte[] body = new byte[bytes];
            SpanWriter writer = new(body);
            writer.UInt32((uint)parts.Count);
            writer.Byte(end == items.Count ? (byte)1 : (byte)0);
            while (first < end)
            {
                items[first++].Write(ref writer);
            }

            parts.Add(body);
        }
        while (first < items.Count);
        return parts;
    }
}
