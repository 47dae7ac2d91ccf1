namespace Walrus.Storage;

/// <summary>How the records of a journal file end.</summary>
public enum JournalVerdict
{
    /// <summary>Where they were meant to end: nothing was begun behind the last one.</summary>
    Clean,

    /// <summary>In a write that was never confirmed as durable. Opening cuts it.</summary>
    Torn,

    /// <summary>At damage to what was durable. Opening refuses.</summary>
    Corrupt,
}
