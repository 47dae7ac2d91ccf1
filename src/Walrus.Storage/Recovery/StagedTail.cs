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
    /// The record that was made for this position of the journal file in this generation, or else the one that the note of an open batch there
    /// stands for; false when neither is here. Both are checked for their place.
    /// </summary>
    /// <param name="position">Where in the journal file it belongs.</param>
    /// <param name="end">Past the last byte of the file that it may take.</param>
    /// <param name="generation">The use of the file.</param>
    /// <param name="salt">The store's.</param>
    /// <param name="record">Its bytes include its padding, and are lent for as long as this object lives.</param>
    public bool TryTake(int position, int end, Generation generation, FrameSalt salt, out FoundRecord record)
    {
        ReadOnlySpan<byte> place = bytes.AsSpan(position & (Limits.JournalStageBytes - 1), Limits.JournalStagedRecordBytesMax);
        record = Check(place, generation, salt.At(position));
        if (!record.IsGood)
        {
            record = Check(OpenBatchNote.Recover(place, generation, salt.At(position)), generation, salt.At(position));
        }

        return record.IsGood && record.Frame.PaddedBytes <= Math.Min(place.Length, end - position);
    }

    private static FoundRecord Check(ReadOnlySpan<byte> place, Generation generation, FrameSalt salt) =>
        new(place, RecordFrame.TryPeek(place, generation, salt, RecordFrame.RecordBytesMax, out FrameHeader frame), frame);
}
