using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Walrus.Peers;

/// <summary>The words of refusals, aborts and rejections as bytes: UTF-8, cut at a bound, and read whatever they hold.</summary>
internal static class RefusalText
{
    /// <summary>The bytes, whole characters only.</summary>
    public static byte[] Write(string text)
    {
        Span<byte> bytes = stackalloc byte[Limits.PeerRefusalTextBytesMax];
        _ = Utf8.FromUtf16(text, bytes, out _, out int length);
        return bytes[..length].ToArray();
    }

    /// <summary>The text for logs: control characters are replaced, so that a stranger cannot write lines of its own.</summary>
    public static string Read(in ReadOnlySequence<byte> payload)
    {
        ReadOnlySequence<byte> front = payload.Slice(0, Math.Min(payload.Length, Limits.PeerRefusalTextBytesMax));
        return string.Concat(Encoding.UTF8.GetString(front).Select(letter => char.IsControl(letter) ? '?' : letter));
    }
}
