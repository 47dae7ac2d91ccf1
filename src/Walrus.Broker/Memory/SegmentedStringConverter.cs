using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Broker.Memory;

/// <summary>
/// Writes a string in segments. To escape a string in one piece, the JSON writer rents up to 30 bytes for each character, and the array
/// pool then keeps those buffers.
/// </summary>
internal sealed class SegmentedStringConverter : JsonConverter<string>
{
    private const int SegmentChars = 4 * 1024;

    /// <summary>Returns metadata that writes all strings of a type in segments.</summary>
    public static JsonTypeInfo<T> Apply<T>(JsonTypeInfo<T> type)
    {
        JsonSerializerOptions options = new(type.Options) { Converters = { new SegmentedStringConverter() } };
        options.MakeReadOnly();
        return options.GetTypeInfo<T>();
    }

    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString();

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
    {
        ReadOnlySpan<char> rest = value;
        do
        {
            int length = Math.Min(rest.Length, SegmentChars);
            writer.WriteStringValueSegment(rest[..length], isFinalSegment: length == rest.Length);
            rest = rest[length..];
            if (writer.BytesPending > SegmentChars)
            {
                writer.Flush();
            }
        }
        while (!rest.IsEmpty);
    }
}
