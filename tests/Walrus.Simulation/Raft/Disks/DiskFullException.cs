namespace Walrus.Simulation.Raft;

/// <summary>The disk has no space for a write. Earlier writes, and possibly a prefix of this one, are written but not flushed.</summary>
internal sealed class DiskFullException(string what) : IOException($"no space for {what}");
