using System.Security.Cryptography;

namespace Walrus.Cli.Import;

/// <summary>By what an import knows its source file again.</summary>
/// <param name="Size">Bytes of the file.</param>
/// <param name="Modified">Its time of last change, UTC.</param>
/// <param name="HeadBytes">How many bytes at its start <paramref name="HeadSha256"/> covers: none behind what was imported, because that may be mended.</param>
/// <param name="HeadSha256">SHA-256 of these bytes, in hexadecimal.</param>
internal sealed record SourceIdentity(long Size, DateTimeOffset Modified, int HeadBytes, string HeadSha256);

/// <summary>A source file as it is now.</summary>
/// <param name="Size">Bytes of the file.</param>
/// <param name="Modified">Its time of last change, UTC.</param>
/// <param name="Head">The bytes at its start, <see cref="Limits.ImportSourceHeadBytes"/> at most.</param>
internal sealed record SourceContent(long Size, DateTimeOffset Modified, ReadOnlyMemory<byte> Head)
{
    /// <summary>
    /// By what it is known again once it was imported up to <paramref name="bytes"/>. A file that is written meanwhile may be longer by then than it was.
    /// </summary>
    public SourceIdentity UpTo(long bytes)
    {
        var head = Head[..(int)Math.Min(Head.Length, bytes)];
        return new SourceIdentity(Math.Max(Size, bytes), Modified, head.Length, Convert.ToHexStringLower(SHA256.HashData(head.Span)));
    }

    /// <summary>Whether it begins with what <paramref name="known"/> covers.</summary>
    public bool BeginsAs(SourceIdentity known) => Head.Length >= known.HeadBytes && UpTo(known.HeadBytes).HeadSha256 == known.HeadSha256;
}
