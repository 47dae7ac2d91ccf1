namespace Walrus.Consensus;

/// <summary>The type of a Raft log entry.</summary>
public enum EntryKind
{
    /// <summary>A state machine command, opaque to Raft.</summary>
    Command = 0,

    /// <summary>The empty entry that a leader appends at the start of its term (Raft paper, section 8).</summary>
    NoOp = 1,

    /// <summary>A membership, encoded by <see cref="MembershipCodec"/>. Takes effect when appended (Raft thesis 4.1).</summary>
    Membership = 2,

    /// <summary>
    /// A command that older Walrus versions must not skip. Version 0.1.0 (format level 0) rejects this entry kind, so it stops replicating
    /// at this entry instead of diverging.
    /// </summary>
    Barrier = 3,
}

/// <summary>An immutable Raft log entry. It owns <paramref name="data"/>, which the caller must not modify afterwards.</summary>
public sealed class LogEntry(LogIndex index, Term term, EntryKind kind, ReadOnlyMemory<byte> data)
{
    /// <summary>Overhead charged per log entry, so that empty entries count toward byte limits.</summary>
    public const int OverheadBytes = 32;

    /// <summary>The one-based log index.</summary>
    public LogIndex Index => index;

    /// <summary>The term of the leader that created the entry.</summary>
    public Term Term => term;

    /// <summary>The entry type.</summary>
    public EntryKind Kind => kind;

    /// <summary>True if the entry is applied to the state machine.</summary>
    public bool IsCommand => kind is EntryKind.Command or EntryKind.Barrier;

    /// <summary>The command or the encoded membership; empty for <see cref="EntryKind.NoOp"/>.</summary>
    public ReadOnlyMemory<byte> Data => data;

    /// <summary>The entry's index and term.</summary>
    public LogPosition Position => new(index, term);

    /// <summary>The size counted against byte limits: the payload plus <see cref="OverheadBytes"/>.</summary>
    public int Bytes => data.Length + OverheadBytes;

    /// <summary>Formats the entry's position, kind and size, without its payload.</summary>
    public override string ToString() => $"{Position} {Kind} {data.Length} B";
}
