using System.Security.Cryptography;

namespace Walrus.Peers;

/// <summary>
/// Mutual challenge-response authentication with the cluster secret (docs/internals/formats/peer-frames.md). Both signatures cover the
/// client's first frame (the hello) and a nonce from each side, so a recorded handshake cannot be replayed. The client and the server sign
/// with different labels, so one side's signature cannot be sent back as the other's.
/// </summary>
/// <param name="secrets">This node's secrets.</param>
/// <param name="hello">The payload of the hello frame as it was sent, including the client's nonce.</param>
internal readonly struct MembershipProof(PeerAuthentication secrets, byte[] hello)
{
    public const int NonceBytes = 16;

    public static Guid NewNonce() => new(RandomNumberGenerator.GetBytes(NonceBytes));

    /// <summary>The payload of a challenge frame: the server's nonce, then its signature with each secret.</summary>
    public byte[] Challenge(Guid nonce)
    {
        byte[] bytes = nonce.ToByteArray(bigEndian: true);
        return [.. bytes, .. secrets.Sign(ServerMessage(bytes))];
    }

    /// <summary>
    /// Verifies the server's challenge and returns the client's signature. Returns null if the two sides share no secret.
    /// </summary>
    public (ClusterSecret Secret, byte[] Proof)? Respond(ReadOnlySpan<byte> challenge) =>
        challenge.Length > NonceBytes && secrets.FindSigner(ServerMessage(challenge), challenge[NonceBytes..]) is { } secret
            ? (secret, secret.Sign(ClientMessage(challenge)))
            : null;

    /// <summary>Returns the secret that the client proved, or null.</summary>
    public ClusterSecret? Verify(ReadOnlySpan<byte> challenge, ReadOnlySpan<byte> proof) =>
        secrets.FindSigner(ClientMessage(challenge), proof);

    private byte[] ServerMessage(ReadOnlySpan<byte> challenge) => [.. "server"u8, .. challenge[..NonceBytes], .. hello];

    private byte[] ClientMessage(ReadOnlySpan<byte> challenge) => [.. "client"u8, .. challenge[..NonceBytes], .. hello];
}
