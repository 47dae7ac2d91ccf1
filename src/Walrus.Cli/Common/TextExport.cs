using Walrus.Client;

namespace Walrus.Cli.Common;

/// <summary>An export as text has one value per line, and nothing else of a record.</summary>
internal static class TextExport
{
    /// <summary>Throws if a line would lose a part of the record.</summary>
    public static void Check(string topic, int partition, long offset, EntryData record)
    {
        var part = record switch
        {
            { Key: not null } => "a key",
            { Headers.Count: > 0 } => "headers",
            { Value: null } => "a null value",
            { Value: { } value } when value.Span.Contains((byte)'\n') => "a line break",
            _ => null,
        };
        if (part is not null)
        {
            throw new CliException(
                ExitCode.Refused,
                $"the record at offset {offset} of partition {partition} of '{topic}' has {part}, which a line of text cannot hold: "
                    + "export with --output json and import with --format json, or pass --values-only");
        }
    }
}
