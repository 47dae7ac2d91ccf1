namespace Walrus.Storage;

/// <summary>Selects the entries that are visible to a reader. A batch always becomes visible atomically.</summary>
public enum Visibility
{
    /// <summary>Only flushed entries, which survive a power loss. An entry that was read cannot be lost in a crash.</summary>
    Durable,

    /// <summary>Everything that was appended, flushed or not.</summary>
    Written,
}
