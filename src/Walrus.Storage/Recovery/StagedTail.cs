using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Recovery;

/// <summary>
/// The write buffer file left by a crashed process. May hold the newest journal records or stale bytes, so every record must be validated.
/// </summary>
internal sealed class StagedTail(byte[] bytes)
{
    /// <summary>Loads the write buffer file. Returns null if it is incomplete.</summary>
    public static StagedTail? Read(IFileSystem files, string path)
    {
        using IFile file = files.Open(path, FileOpening.ExistingReadOnly);
        if (file.Length != JournalStage.FileBytes)
        {
            return null;
        }

        byte[] bytes = new byte[file.Length];
        return file.Read(0, bytes) == bytes.Length ? new StagedTail(bytes) : null;
    }

    /// <summary>
    /// Looks in the write buffer file of a crashed process for the record that belongs at a journal position, rebuilding it if its batch
    /// was unfinished. The record must fit before <paramref name="end"/>. The result includes padding and refers to this object's memory.
    /// </summary>
    public bool TryTake(int position, int end, Generation generation, ChecksumSeed salt, out FoundRecord record)
    {
        ReadOnlySpan<byte> place = bytes.AsSpan(position & (JournalStage.StageBytes - 1), JournalStage.StagedRecordBytesMax);
        record = Check(place, generation, salt.At(position));
        if (!record.IsGood)
        {
            record = Check(OpenBatchBuffer.Recover(place, generation, salt.At(position)), generation, salt.At(position));
        }

        return record.IsGood && record.Frame.PaddedBytes <= Math.Min(place.Length, end - position);
    }

    private static FoundRecord Check(ReadOnlySpan<byte> place, Generation generation, ChecksumSeed salt) =>
        new(place, RecordFrame.TryPeek(place, generation, salt, RecordFrame.RecordBytesMax, out FrameHeader frame), frame);
}
