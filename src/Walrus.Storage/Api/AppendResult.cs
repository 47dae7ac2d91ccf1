namespace Walrus.Storage;

/// <summary>The result of an append.</summary>
/// <param name="First">The first entry's offset. The other offsets are consecutive.</param>
/// <param name="Count">The number of entries appended.</param>
/// <param name="Reached">The durability at acknowledgement.</param>
public readonly record struct AppendResult(Offset First, int Count, Durability Reached)
{
    /// <summary>The offset of the last entry.</summary>
    public Offset Last => First + (Count - 1);
}

/// <summary>How durable an append was when it was acknowledged.</summary>
public enum Durability
{
    /// <summary>Written to the OS page cache. Survives a process crash, but not an OS crash or power loss.</summary>
    Kernel,

    /// <summary>Flushed to disk. Survives power loss.</summary>
    Disk,
}
