namespace Walrus.Simulation.Cluster;

/// <summary>The content of a partition, as read through one node.</summary>
/// <param name="Start">The log start offset.</param>
/// <param name="Values">The records' values.</param>
internal sealed record PartitionText(Offset Start, List<string> Values)
{
    /// <summary>The offset after the last record.</summary>
    public Offset End => Start + Values.Count;

    /// <summary>Returns the value at an offset, or null if the log does not have it.</summary>
    public string? At(long offset) => offset >= Start.Value && offset < End.Value ? Values[(int)(offset - Start.Value)] : null;
}
