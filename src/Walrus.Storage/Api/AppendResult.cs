namespace Walrus.Storage;

/// <summary>Where an append landed and what it survives.</summary>
/// <param name="First">The offset of the first entry of this append; the others follow without a hole.</param>
/// <param name="Count">Entries appended.</param>
/// <param name="Reached">The durability at the time of the acknowledgement.</param>
public readonly record struct AppendResult(Offset First, int Count, Durability Reached)
{
    /// <summary>The offset of the last entry.</summary>
    public Offset Last => First + (Count - 1);
}

/// <summary>How durable an append was when it was acknowledged.</summary>
public enum Durability
{
    /// <summary>The kernel has it: it survives the end of this process, but not an OS crash or a power cut.</summary>
    Kernel,

    /// <summary>The disk has it: it survives a power cut.</summary>
    Disk,
}
