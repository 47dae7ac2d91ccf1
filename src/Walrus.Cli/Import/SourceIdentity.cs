using System.Security.Cryptography;

namespace Walrus.Cli.Import;

/// <summary>
/// A source file's fingerprint. The SHA-256 covers the file's first <paramref name="HeadBytes"/> bytes, all of which are already imported.
/// The part that is not yet imported may therefore be edited.
/// </summary>
internal sealed record SourceIdentity(long Size, DateTimeOffset Modified, int HeadBytes, string HeadSha256)
{
    /// <summary>How many bytes at the start of an imported file are hashed, to recognize the file when the import resumes.</summary>
    public const int SourceHeadBytes = 64 * 1024;
}

/// <summary>A source file as it is now.</summary>
/// <param name="Size">Bytes of the file.</param>
/// <param name="Modified">Its time of last change, UTC.</param>
/// <param name="Head">The bytes at its start, <see cref="SourceIdentity.SourceHeadBytes"/> at most.</param>
internal sealed record SourceContent(long Size, DateTimeOffset Modified, ReadOnlyMemory<byte> Head)
{
    /// <summary>
    /// Computes the fingerprint after <paramref name="bytes"/> were imported. The file may have grown since it was opened.
    /// </summary>
    public SourceIdentity UpTo(long bytes)
    {
        var head = Head[..(int)Math.Min(Head.Length, bytes)];
        return new SourceIdentity(Math.Max(Size, bytes), Modified, head.Length, Convert.ToHexStringLower(SHA256.HashData(head.Span)));
    }

    /// <summary>Whether the file's start matches the fingerprint.</summary>
    public bool BeginsAs(SourceIdentity known) => Head.Length >= known.HeadBytes && UpTo(known.HeadBytes).HeadSha256 == known.HeadSha256;
}
