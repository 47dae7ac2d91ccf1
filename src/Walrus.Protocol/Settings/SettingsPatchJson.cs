using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>
/// Converts a <see cref="SettingsPatch"/> to and from JSON. The object has one field for each changed setting, and null resets a setting to
/// its default. Unknown fields are rejected.
/// </summary>
internal static class SettingsPatchJson
{
    /// <summary>Maximum size of the JSON in a settings request.</summary>
    internal const int BytesMax = 4_096;

    /// <summary>Maximum characters of an unknown setting name quoted in an error.</summary>
    internal const int SettingNameCharsShown = 40;

    private const string NoObject = "not a JSON object of settings";
    private const string DryRun = "dry_run";

    /// <summary>Serializes the patch as UTF-8 JSON.</summary>
    public static byte[] Write(SettingsPatch patch)
    {
        ArgumentNullException.ThrowIfNull(patch);
        ArrayBufferWriter<byte> bytes = new();
        using (Utf8JsonWriter json = new(bytes))
        {
            json.WriteStartObject();
            WriteNumber(json, SettingNames.ReplicationFactor, patch.ReplicationFactor.IsGiven, patch.ReplicationFactor.Value);
            if (patch.Acks.IsGiven)
            {
                json.WriteString(SettingNames.Acks, patch.Acks.Value is { } mode ? SettingNames.WordOf(mode) : null);
            }

            WriteNumber(json, SettingNames.SegmentEntries, patch.SegmentEntries.IsGiven, patch.SegmentEntries.Value);
            WriteNumber(json, SettingNames.SegmentBytes, patch.SegmentBytes.IsGiven, patch.SegmentBytes.Value);
            WriteNumber(json, SettingNames.RetentionAge, patch.RetentionAge.IsGiven, (long?)patch.RetentionAge.Value?.TotalMilliseconds);
            WriteNumber(json, SettingNames.RetentionBytes, patch.RetentionBytes.IsGiven, patch.RetentionBytes.Value);
            if (patch.Partitioner.IsGiven)
            {
                json.WriteString(SettingNames.Partitioner, patch.Partitioner.Value is { } hash ? Partitioners.NameOf(hash) : null);
            }

            foreach ((string name, string? value) in patch.Configs ?? Enumerable.Empty<KeyValuePair<string, string?>>())
            {
                json.WriteString(name, value);
            }

            if (patch.IsDryRun)
            {
                json.WriteBoolean(DryRun, value: true);
            }

            json.WriteEndObject();
        }

        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Parses and validates a patch. Input above 4 KiB is rejected. On failure,
    /// <paramref name="error"/> is a user-facing message.
    /// </summary>
    public static bool TryRead(
        in ReadOnlySequence<byte> json, [NotNullWhen(true)] out SettingsPatch? patch, [NotNullWhen(false)] out string? error)
    {
        patch = null;
        if (json.Length > BytesMax)
        {
            error = $"longer than {BytesMax} bytes";
            return false;
        }

        try
        {
            error = Read(json, out SettingsPatch read);
            patch = error is null ? read : null;
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            error = NoObject; // The JSON reader throws InvalidOperationException for an escaped lone surrogate.
        }

        return error is null;
    }

    /// <summary>Parses and validates the JSON object. Returns an error message, or null on success.</summary>
    private static string? Read(in ReadOnlySequence<byte> json, out SettingsPatch patch)
    {
        patch = new SettingsPatch();
        Utf8JsonReader reader = new(json);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
        {
            return NoObject;
        }

        HashSet<string> seen = new(StringComparer.Ordinal);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string name = reader.GetString()!;
            if (!seen.Add(name))
            {
                return $"{Shown(name)} is there twice";
            }

            reader.Read();
            if (With(patch, name, ref reader) is not { } changed)
            {
                return SettingNames.All.Contains(name, StringComparer.Ordinal) || SettingNames.IsKafkaName(name)
                    ? $"{Shown(name)} must be {RuleOf(name)}, or null for the default"
                    : $"unknown setting {Shown(name)}";
            }

            patch = changed;
        }

        reader.Read(); // Throws on trailing content.
        return patch.IsEmpty ? "no setting is named" : patch.Problem;
    }

    /// <summary>
    /// Returns the patch with one more setting, read from the current JSON value. Returns null for an unknown setting or a value of the
    /// wrong type.
    /// </summary>
    private static SettingsPatch? With(SettingsPatch patch, string name, ref Utf8JsonReader reader)
    {
        if (name == DryRun && reader.TokenType is JsonTokenType.True or JsonTokenType.False)
        {
            return patch with { IsDryRun = reader.GetBoolean() };
        }

        bool isNull = reader.TokenType == JsonTokenType.Null;
        if (name == SettingNames.Acks)
        {
            AckMode mode = default;
            return isNull || (reader.TokenType == JsonTokenType.String && SettingNames.TryParse(reader.GetString()!, out mode))
                ? patch with { Acks = new SettingChange<AckMode>(isNull ? null : mode) }
                : null;
        }

        if (name == SettingNames.Partitioner)
        {
            Partitioner? partitioner = reader.TokenType == JsonTokenType.String ? Partitioners.Find(reader.GetString()) : null;
            return isNull || partitioner is not null ? patch with { Partitioner = new SettingChange<Partitioner>(partitioner) } : null;
        }

        if (SettingNames.IsKafkaName(name))
        {
            return WithConfig(patch, name, ref reader);
        }

        long number = 0;
        if (!isNull && (reader.TokenType != JsonTokenType.Number || !reader.TryGetInt64(out number)))
        {
            return null;
        }

        SettingChange<long> change = new(isNull ? null : number);
        return name switch
        {
            SettingNames.ReplicationFactor => patch with
            {
                ReplicationFactor = new SettingChange<int>(isNull ? null : (int)Math.Clamp(number, int.MinValue, int.MaxValue)),
            },
            SettingNames.SegmentEntries => patch with { SegmentEntries = change },
            SettingNames.SegmentBytes => patch with { SegmentBytes = change },
            SettingNames.RetentionAge => patch with { RetentionAge = new SettingChange<TimeSpan>(isNull ? null : Milliseconds(number)) },
            SettingNames.RetentionBytes => patch with { RetentionBytes = change },
            _ => null,
        };
    }

    private static SettingsPatch? WithConfig(SettingsPatch patch, string name, ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.String or JsonTokenType.Null => patch.WithConfig(name, reader.GetString()),
        JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False =>
            patch.WithConfig(name, Encoding.UTF8.GetString(reader.HasValueSequence ? reader.ValueSequence.ToArray() : reader.ValueSpan)),
        _ => null,
    };

    private static string RuleOf(string name) => name switch
    {
        SettingNames.Acks => "\"none\", \"leader\" or \"quorum\"",
        SettingNames.Partitioner => "\"crc32c\", \"murmur2\" or \"crc32\"",
        _ => SettingNames.IsKafkaName(name) ? "a string, a number or a boolean" : "a whole number",
    };

    /// <summary>Saturates on overflow, so that range validation rejects the value.</summary>
    private static TimeSpan Milliseconds(long number) =>
        number > TimeSpan.MaxValue.TotalMilliseconds / 2 ? TimeSpan.MaxValue
        : number < 0 ? TimeSpan.FromMilliseconds(-1)
        : TimeSpan.FromMilliseconds(number);

    private static string Shown(string name) =>
        name.Length <= SettingNameCharsShown ? name : name[..SettingNameCharsShown] + "...";

    private static void WriteNumber(Utf8JsonWriter json, string name, bool isGiven, long? value)
    {
        if (isGiven && value is { } number)
        {
            json.WriteNumber(name, number);
        }
        else if (isGiven)
        {
            json.WriteNull(name);
        }
    }
}

/// <summary>Converts a <see cref="SettingsPatch"/> within another JSON document.</summary>
internal sealed class SettingsPatchConverter : JsonConverter<SettingsPatch>
{
    /// <inheritdoc/>
    public override SettingsPatch Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        using JsonDocument json = JsonDocument.ParseValue(ref reader);
        return json.RootElement is { ValueKind: JsonValueKind.Object } root && root.GetPropertyCount() == 0 ? new SettingsPatch()
            : SettingsPatchJson.TryRead(new(Encoding.UTF8.GetBytes(json.RootElement.GetRawText())), out var patch, out var error) ? patch
            : throw new JsonException(error);
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, SettingsPatch value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WriteRawValue(SettingsPatchJson.Write(value));
    }
}
