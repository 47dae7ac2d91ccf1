using Walrus.Cli.Common;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>A line of the input, without its line ending. Lines are numbered from 1.</summary>
internal readonly record struct InputLine(long Number, ReadOnlyMemory<byte> Bytes)
{
    public bool IsBlank => !Bytes.Span.ContainsAnyExcept(" \t"u8);

    public CliException Invalid(string problem) => new(ExitCode.Refused, $"line {Number} {problem}");
}

/// <summary>
/// A record to produce, with the input line on which it begins. If the partition or timestamp is null, the producer chooses it.
/// </summary>
internal readonly record struct InputRecord(InputLine Line, BatchRecord Record, int? Partition = null, long? Timestamp = null);
