using Walrus.Storage.Format;

namespace Walrus.Storage.Inspection;

/// <summary>The scan state of a journal file.</summary>
internal sealed class InspectedJournalFile(string path, long length, HeaderCheck check, JournalFileHeader header)
{
    public string Path { get; } = path;

    public long Length { get; } = length;

    public HeaderCheck Check { get; } = check;

    /// <summary>The parsed file header. Valid only if <see cref="Check"/> reports success.</summary>
    public JournalFileHeader Header { get; } = header;

    /// <summary>
    /// The file's sequence number in the journal. Read from the header, or inferred from the records if the header is corrupt.
    /// </summary>
    public Generation? Generation { get; set; } = check == HeaderCheck.Good ? header.Generation : null;

    public JournalFileState State { get; set; }

    /// <summary>
    /// The file's zero-based position among the journal files that recovery would replay, oldest first. Null if it is not one of them.
    /// </summary>
    public int? ChainPlace { get; set; }

    /// <summary>The end of the file's valid data. Later bytes are stale.</summary>
    public long RecordsEnd { get; set; } = length;

    /// <summary>True if a later journal file's header confirms that this file's records end at <see cref="RecordsEnd"/>.</summary>
    public bool IsEndKnown { get; set; }

    public JournalScanResult? Walk { get; set; }
}
