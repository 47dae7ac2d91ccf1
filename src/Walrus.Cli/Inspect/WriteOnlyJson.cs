using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Cli.Inspect;

/// <summary>The base class of JSON converters that only serialize.</summary>
internal abstract class WriteOnlyJson<T> : JsonConverter<T>
{
    /// <inheritdoc/>
    public sealed override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("This JSON converter supports only serialization.");
}

internal sealed class OffsetJson : WriteOnlyJson<Offset>
{
    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, Offset value, JsonSerializerOptions options) => writer.WriteNumberValue(value.Value);
}

internal sealed class SegmentNumberJson : WriteOnlyJson<SegmentNumber>
{
    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, SegmentNumber value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(value.Value);
}

internal sealed class ValueNameJson : WriteOnlyJson<ValueName>
{
    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, ValueName value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Value);
}

/// <summary>Serializes a record timestamp as Unix milliseconds.</summary>
internal sealed class EntryTimestampJson : WriteOnlyJson<EntryTimestamp>
{
    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, EntryTimestamp value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(value.UnixMilliseconds);
}

internal sealed class TopicNameJson : WriteOnlyJson<TopicName>
{
    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, TopicName value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Value);
}

internal sealed class CursorNameJson : WriteOnlyJson<CursorName>
{
    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, CursorName value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Value);
}

/// <summary>Serializes enum values in snake case: <c>HeaderLost</c> becomes <c>"header_lost"</c>.</summary>
internal sealed class SnakeCaseEnumJson<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.SnakeCaseLower)
    where T : struct, Enum;
