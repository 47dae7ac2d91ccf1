using System.Text;
using System.Text.Unicode;

namespace Walrus.Protocol;

/// <summary>The target of a SEEK.</summary>
internal enum SeekPlace
{
    /// <summary>The offset in <see cref="GroupRequest.Offset"/>.</summary>
    Offset = 0,

    /// <summary>The log start offset.</summary>
    Start = 1,

    /// <summary>The end offset visible to readers.</summary>
    End = 2,
}

/// <summary>The arguments of a consumer group request. Unused properties keep their defaults.</summary>
internal sealed record GroupRequest
{
    internal const string WholeWord = "whole";
    internal const string KeepWord = "keep";
    internal const string UnusedWord = "unused";
    internal const string IsolateWord = "isolate";
    internal const string AloneWord = "alone";
    internal const string DelayPrefix = "delay=";
    internal const string ReasonPrefix = "reason=";
    internal const string ErrorPrefix = "error=";
    internal const int ReasonBytesMax = 512;
    internal const int ErrorBytesMax = 1_536;

    /// <summary>The group's name; empty for GROUPS.</summary>
    public CursorName Group { get; init; }

    /// <summary>For TAKE and RECEIVE, the maximum number of entries to return: 1 to 1,000.</summary>
    public int EntriesMax { get; init; } = 1;

    /// <summary>
    /// TAKE, RECEIVE: how long to wait for the first entry, in whole milliseconds, at most 10 seconds.
    /// </summary>
    public TimeSpan Wait { get; init; }

    /// <summary>
    /// RECEIVE, EXTEND: the visibility timeout in whole milliseconds, from 10 milliseconds to
    /// 12 hours.
    /// </summary>
    public TimeSpan Visibility { get; init; }

    /// <summary>
    /// For ACK, RELEASE and EXTEND, the tokens that identify the deliveries: 1 to 1,000, not yet validated.
    /// </summary>
    public IReadOnlyList<string> Receipts { get; init; } = [];

    /// <summary>For SEEK, whether to move the group to the log start, the log end or a given offset.</summary>
    public SeekPlace Place { get; init; }

    /// <summary>SEEK: the target offset, up to 2^60.</summary>
    public long Offset { get; init; }

    /// <summary>SEEK: the partition; null for all of them. Not checked against the topic.</summary>
    public int? Partition { get; init; }

    /// <summary>TAKE, RECEIVE: whether each payload is a record batch with the key, headers and timestamp.</summary>
    public bool IsWhole { get; init; }

    /// <summary>RECEIVE with <see cref="IsWhole"/>: whether a broker of release 0.3 keeps a record that it would drop.</summary>
    public bool KeepsExhausted { get; init; }

    /// <summary>RELEASE: whether the records return at once, without counting an attempt.</summary>
    public bool IsUnused { get; init; }

    /// <summary>
    /// RECEIVE with <see cref="KeepsExhausted"/>: whether the consumer runs each <see cref="DeliveredEntry.IsSuspect"/> record alone. An
    /// expired lock then exhausts a record only after <see cref="RunsAlone"/>.
    /// </summary>
    public bool IsolatesSuspects { get; init; }

    /// <summary>EXTEND: whether the consumer now runs the record alone, so that a crash counts against it.</summary>
    public bool RunsAlone { get; init; }

    /// <summary>RELEASE: the delay that replaces the group's backoff, in whole milliseconds, at most 12 hours.</summary>
    public TimeSpan? Delay { get; init; }

    /// <summary>
    /// Why the records have failed, truncated to 512 bytes. For REJECT, it is the message of the dead letters. For RELEASE, operators see
    /// it as the last error.
    /// </summary>
    public string? Reason { get; init; }

    /// <summary>REJECT, RELEASE: an exception's type, a line feed and its stack trace, truncated to 1,536 bytes.</summary>
    public string? Error { get; init; }

    /// <summary>Truncates a text between two characters.</summary>
    internal static string Truncate(string reason, int bytesMax = ReasonBytesMax)
    {
        Span<byte> bytes = stackalloc byte[bytesMax];
        _ = Utf8.FromUtf16(reason, bytes, out _, out int length);
        return Encoding.UTF8.GetString(bytes[..length]);
    }
}
