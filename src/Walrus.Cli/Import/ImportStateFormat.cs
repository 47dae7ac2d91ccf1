using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Cli.Import;

/// <summary>Serializes and validates the state file's JSON.</summary>
internal static class ImportStateFormat
{
    public static byte[] Write(ImportState state) => JsonSerializer.SerializeToUtf8Bytes(state, ImportStateJson.Default.ImportState);

    /// <summary>Parses the state file. Returns false with a user-facing reason if it is invalid.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out ImportState? state, out string reason)
    {
        state = null;
        try
        {
            state = JsonSerializer.Deserialize(bytes, ImportStateJson.Default.ImportState);
        }
        catch (JsonException)
        {
            reason = "the file is not valid import state JSON";
            return false;
        }

        reason = state switch
        {
            null => "it is empty",
            { Version: not ImportState.CurrentVersion } =>
                $"it has format version {state.Version}, but only version {ImportState.CurrentVersion} is supported",
            _ when !IsConsistent(state) => "the state file is corrupt: its line and byte counts contradict each other",
            _ => string.Empty,
        };
        return reason.Length == 0;
    }

    private static bool IsConsistent(ImportState state) =>
        state is { BaseOffset: >= 0, Lines: >= 0, LastLineStart: >= 0 }
        && state.LastLineStart <= state.Bytes
        && state.Bytes <= state.Source.Size
        && state.Lines <= state.Bytes
        && (state.Lines > 0 || state.Bytes == 0)
        && (!state.Complete || state.Bytes == state.Source.Size);
}

/// <summary>The source-generated JSON serializer for the import state file. It rejects missing and unknown fields.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    WriteIndented = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(ImportState))]
internal sealed partial class ImportStateJson : JsonSerializerContext;
