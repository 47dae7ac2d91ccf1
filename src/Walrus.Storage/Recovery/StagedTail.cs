using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Recovery;

/// <summary>
/// What a killed process left in the stage (<see cref="JournalStage"/>): perhaps the newest records of the journal, perhaps bytes of any age. The caller must
/// check each record against the position that it is to fill.
/// </summary>
internal sealed class StagedTail(byte[] bytes)
{
    /// <summary>The content of the stage's file; null when there is none, or one that was never finished.</summary>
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
    /// The record that was made for this position of the journal file in this generation; false when it is not here. It is
    /// checked for its place, so it is the one record that was ever written for it.
    /// </summary>
    /// <param name="position">Where in the journal file it belongs.</param>
    /// <param name="end">Past the last byte of the file that it may take.</param>
    /// <param name="generation">The use of the file.</param>
    /// <param name="salt">The store's.</param>
    /// <param name="record">Its bytes include its padding, and are lent for as long as this object lives.</param>
    public bool TryTake(int position, int end, Generation generation, FrameSalt salt, out FoundRecord record)
    {
        ReadOnlySpan<byte> place = bytes.AsSpan(position & (Limits.JournalStageBytes - 1), Limits.JournalStagedRecordBytesMax);
        FrameCheck check = RecordFrame.TryPeek(place, generation, salt.At(position), RecordFrame.RecordBytesMax, out FrameHeader frame);
        record = new FoundRecord(place, check, frame);
        return record.IsGood && frame.PaddedBytes <= Math.Min(place.Length, end - position);
    }
}
