namespace Walrus.Mirroring;

/// <summary>Something that the target will not have as the source does.</summary>
/// <param name="Text">Names the object, the difference and the fix.</param>
/// <param name="IsLoss">True if a client could miss or repeat records, or fail. A promotion must then be told to accept it.</param>
internal sealed record Difference(string Text, bool IsLoss)
{
    /// <summary>True if a promotion's final copy removes the difference, so that only a forced one keeps it.</summary>
    public bool IsTemporary { get; init; }

    public static Difference Loss(string text) => new(text, IsLoss: true);

    public static Difference Note(string text) => new(text, IsLoss: false);
}
