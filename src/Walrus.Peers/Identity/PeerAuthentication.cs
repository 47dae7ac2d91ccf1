namespace Walrus.Peers;

/// <summary>How a node authenticates its peers.</summary>
/// <param name="Secret">The cluster secret. It authenticates every connection to a peer that also has a secret.</param>
/// <param name="IsRequired">Rejects peers without the secret. False only while an upgraded cluster distributes its new secret.</param>
public sealed record PeerAuthentication(ClusterSecret Secret, bool IsRequired)
{
    /// <summary>The number of rotations that led to <see cref="Secret"/>.</summary>
    public long Generation { get; init; }

    /// <summary>The replaced secret, which stays valid until every member has stored <see cref="Secret"/>. Otherwise null.</summary>
    public ClusterSecret? Previous { get; init; }

    /// <summary>The valid secrets, newest first.</summary>
    public IReadOnlyList<ClusterSecret> Accepted => Previous is null ? [Secret] : [Secret, Previous];

    /// <summary>Whether a cluster reaches these settings after <paramref name="other"/>.</summary>
    public bool IsNewerThan(PeerAuthentication other) =>
        (Generation, IsRequired, Previous is null).CompareTo((other.Generation, other.IsRequired, other.Previous is null)) > 0;

    /// <summary>Signs a message with each valid secret, and concatenates the signatures.</summary>
    public byte[] Sign(ReadOnlySpan<byte> message) => [.. Secret.Sign(message), .. Previous?.Sign(message) ?? []];

    /// <summary>Returns the newest valid secret that created a signature in a peer's result of <see cref="Sign"/>, or null.</summary>
    public ClusterSecret? FindSigner(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signatures)
    {
        if (signatures.Length is not (ClusterSecret.Length or 2 * ClusterSecret.Length))
        {
            return null;
        }

        foreach (ClusterSecret secret in Accepted)
        {
            if (secret.Verify(message, signatures[..ClusterSecret.Length]) || secret.Verify(message, signatures[ClusterSecret.Length..]))
            {
                return secret;
            }
        }

        return null;
    }
}
