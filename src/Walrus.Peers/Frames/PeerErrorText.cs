using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Walrus.Peers;

/// <summary>Encodes error messages as length-limited UTF-8.</summary>
internal static class PeerErrorText
{
    /// <summary>Encodes the text, truncating at a character boundary.</summary>
    public static byte[] Write(string text)
    {
        Span<byte> bytes = stackalloc byte[PeerReply.RefusalTextBytesMax];
        _ = Utf8.FromUtf16(text, bytes, out _, out int length);
        return bytes[..length].ToArray();
    }

    /// <summary>Decodes the text, replacing control characters to prevent log injection.</summary>
    public static string Read(in ReadOnlySequence<byte> payload)
    {
        ReadOnlySequence<byte> front = payload.Slice(0, Math.Min(payload.Length, PeerReply.RefusalTextBytesMax));
        return string.Concat(Encoding.UTF8.GetString(front).Select(letter => char.IsControl(letter) ? '?' : letter));
    }
}
