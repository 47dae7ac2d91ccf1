namespace Walrus.Consensus;

/// <summary>
/// The index and term of an entry. Two logs that contain the same position are identical up to it (Raft paper, section 5.3, Log Matching).
/// </summary>
public readonly record struct LogPosition(LogIndex Index, Term Term)
{
    /// <summary>The position before the first entry.</summary>
    public static LogPosition Zero => default;

    /// <summary>Formats the position as <c>index@term</c>.</summary>
    public override string ToString() => $"{Index}@{Term}";
}
