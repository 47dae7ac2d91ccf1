using System.Text;

namespace Walrus.Client;

/// <summary>Converts keys and header values between text and bytes. Null stays null, and does not become empty.</summary>
internal static class RecordText
{
    /// <summary>Throws on invalid input, instead of substituting another character.</summary>
    public static UTF8Encoding Strict { get; } = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static ReadOnlyMemory<byte>? Encode(string? text) => text is null ? default(ReadOnlyMemory<byte>?) : Strict.GetBytes(text);

    public static string? Decode(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Encoding.UTF8.GetString(some.Span) : null;
}
