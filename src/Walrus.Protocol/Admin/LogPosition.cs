using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>How a <see cref="LogPosition"/> is resolved.</summary>
public enum LogPositionKind
{
    /// <summary>The log start offset.</summary>
    Start,

    /// <summary>The last stable offset, or the first of the last <see cref="LogPosition.Value"/> records before it.</summary>
    End,

    /// <summary>The offset <see cref="LogPosition.Value"/>.</summary>
    Offset,

    /// <summary>The first record whose timestamp is at least <see cref="LogPosition.Value"/>, in Unix milliseconds.</summary>
    Time,

    /// <summary>A group's committed offset, plus <see cref="LogPosition.Value"/>. Valid only for a reset of that group.</summary>
    Current,
}

/// <summary>
/// A position in a partition. Its text form is <c>start</c>, <c>end</c>, an offset (<c>42</c>), the last records (<c>-10</c>), a
/// Unix time in milliseconds (<c>@1767225600000</c>) or a distance from a group's offset (<c>current+1</c>, <c>current-10</c>).
/// </summary>
/// <param name="Kind">How the position is resolved.</param>
/// <param name="Value">The distance, the offset or the timestamp. Only a distance from a group's offset can be negative.</param>
[JsonConverter(typeof(LogPositionConverter))]
public readonly record struct LogPosition(LogPositionKind Kind, long Value = 0)
{
    /// <summary>Parses the text form. Returns null if it is invalid.</summary>
    public static LogPosition? Parse(string? text) => text switch
    {
        "start" => new(LogPositionKind.Start),
        "end" => new(LogPositionKind.End),
        ['-', .. var distance] => Of(LogPositionKind.End, distance),
        ['@', .. var timestamp] => Of(LogPositionKind.Time, timestamp),
        _ when text?.Split('+') is ["current", var ahead] => Of(LogPositionKind.Current, ahead),
        _ when text?.Split('-') is ["current", var back] && Of(LogPositionKind.Current, back) is { } at => at with { Value = -at.Value },
        _ => Of(LogPositionKind.Offset, text),
    };

    /// <summary>Returns the text form.</summary>
    public override string ToString() => Kind switch
    {
        LogPositionKind.Start => "start",
        LogPositionKind.End => Value == 0 ? "end" : $"-{Value}",
        LogPositionKind.Time => $"@{Value}",
        LogPositionKind.Current => string.Create(CultureInfo.InvariantCulture, $"current{Value:+0;-0}"),
        _ => Value.ToString(CultureInfo.InvariantCulture),
    };

    private static LogPosition? Of(LogPositionKind kind, string? digits) =>
        long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long value) && value <= Offset.NumberMax
            ? new LogPosition(kind, value)
            : null;
}

/// <summary>Converts a <see cref="LogPosition"/> to and from a JSON string.</summary>
internal sealed class LogPositionConverter : JsonConverter<LogPosition>
{
    /// <inheritdoc/>
    public override LogPosition Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        LogPosition.Parse(reader.GetString())
        ?? throw new JsonException("a position must be start, end, an offset, -N for the last N records, or @ and a Unix time in ms");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, LogPosition value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WriteStringValue(value.ToString());
    }
}
