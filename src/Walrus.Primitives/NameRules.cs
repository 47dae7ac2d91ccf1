using System.Buffers;
using System.Text;

namespace Walrus;

/// <summary>Validates the names of topics and cursors, and the keys of the storage engine's key-value store.</summary>
internal static class NameRules
{
    /// <summary>Maximum UTF-8 length of a topic or cursor name, as in Kafka.</summary>
    public const int CharsMax = 249;

    /// <summary>The rule for valid topic and cursor names, as text for error messages.</summary>
    public const string NameRule = "1 to 249 bytes without white space and control characters";

    private static readonly SearchValues<char> Plain =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-");

    /// <summary>True if the name follows Kafka's rule for topic names. Such a name is also a safe file name.</summary>
    public static bool IsPlain(ReadOnlySpan<char> name) =>
        name.Length is > 0 and <= CharsMax
        && name is not ("." or "..")
        && !name.ContainsAnyExcept(Plain);

    /// <summary>True for valid Unicode within the length limit, without white space or control characters.</summary>
    public static bool IsName(ReadOnlySpan<char> name)
    {
        if (IsPlain(name))
        {
            return true;
        }

        int bytes = 0;
        while (!name.IsEmpty)
        {
            if (Rune.DecodeFromUtf16(name, out Rune rune, out int length) != OperationStatus.Done
                || Rune.IsWhiteSpace(rune)
                || Rune.IsControl(rune))
            {
                return false;
            }

            name = name[length..];
            bytes += rune.Utf8SequenceLength;
        }

        return bytes is > 0 and <= CharsMax;
    }
}
