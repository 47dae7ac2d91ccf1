namespace Walrus.Mirroring;

/// <summary>Something that the target will not have as the source does.</summary>
/// <param name="Text">Names the object, the difference and the fix.</param>
/// <param name="IsLoss">True if a client could miss or repeat records, or fail. A promotion must then be told to accept it.</param>
internal sealed record Difference(string Text, bool IsLoss)
{
    public static Difference Loss(string text) => new(text, IsLoss: true);

    public static Difference Note(string text) => new(text, IsLoss: false);
}
