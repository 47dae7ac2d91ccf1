namespace Walrus.Peers;

/// <summary>
/// A payload in two parts, so that a service can prepend a header without copying the body. Both parts are copied into the send queue, and
/// the receiver sees them concatenated.
/// </summary>
public readonly record struct PeerPayload(ReadOnlyMemory<byte> Head, ReadOnlyMemory<byte> Body = default)
{
    /// <summary>An empty payload.</summary>
    public static PeerPayload Empty => default;

    /// <summary>The total length in bytes.</summary>
    public int Length => Head.Length + Body.Length;

    /// <summary>Wraps a single buffer.</summary>
    public static implicit operator PeerPayload(ReadOnlyMemory<byte> bytes) => new(bytes);

    /// <summary>Wraps a single array.</summary>
    public static implicit operator PeerPayload(byte[] bytes) => new(bytes);
}
