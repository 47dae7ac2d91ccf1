namespace Walrus.Storage;

/// <summary>The result of checking a journal file's records: clean, torn or corrupt.</summary>
internal enum JournalVerdict
{
    /// <summary>The last record is complete.</summary>
    Clean,

    /// <summary>The file ends in a torn write that was never confirmed durable. Recovery truncates it.</summary>
    Torn,

    /// <summary>Durable data is corrupt. The store cannot be opened.</summary>
    Corrupt,
}
