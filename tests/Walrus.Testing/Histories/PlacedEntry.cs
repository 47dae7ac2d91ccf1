namespace Walrus.Testing.Histories;

/// <summary>A record whose offset is known.</summary>
/// <param name="Append">The append that sent it.</param>
/// <param name="Witness">The first operation that reported its offset: the append or a read.</param>
internal sealed record PlacedEntry(Operation Append, Operation Witness)
{
    /// <summary>The first read to complete that returned it, or null.</summary>
    public Operation? Seen { get; set; }

    /// <summary>The record's value.</summary>
    public string Value => Append.Values[0];
}
