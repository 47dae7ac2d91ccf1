namespace Walrus.Storage;

/// <summary>How the records of a journal file end.</summary>
public enum JournalVerdict
{
    /// <summary>The last record is complete.</summary>
    Clean,

    /// <summary>The file ends in a torn write that was never confirmed durable. Recovery truncates it.</summary>
    Torn,

    /// <summary>Durable data is corrupt. The store cannot be opened.</summary>
    Corrupt,
}
