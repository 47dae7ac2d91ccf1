namespace Walrus.Kafka.Patterns;

/// <summary>A part of a parsed regular expression. <paramref name="Size"/> is at least the number of its instructions.</summary>
internal closed record PatternNode(long Size)
{
    /// <summary>Matches one code point. <paramref name="Cost"/> is the number of ranges and classes that the test tries.</summary>
    public sealed record Character(Func<int, bool> Accepts, int Cost = 1) : PatternNode(1);

    /// <summary>Matches a position, given the kinds of the characters before and after it.</summary>
    public sealed record Anchor(Func<CharacterKind, CharacterKind, bool> Holds) : PatternNode(1);

    public sealed record Sequence(IReadOnlyList<PatternNode> Items) : PatternNode(1 + Items.Sum(static item => item.Size));

    public sealed record Choice(IReadOnlyList<PatternNode> Items) : PatternNode(Items.Sum(static item => item.Size + 1));

    /// <summary><paramref name="Max"/> is null for an unlimited repetition.</summary>
    public sealed record Repeat(PatternNode Item, int Min, int? Max) : PatternNode(1 + ((Item.Size + 1) * (Max ?? Min + 1L)));
}

/// <summary>What anchors can tell about a character.</summary>
internal enum CharacterKind
{
    /// <summary>The start or the end of the name.</summary>
    None,

    Word,
    LineFeed,
    Other,
}
