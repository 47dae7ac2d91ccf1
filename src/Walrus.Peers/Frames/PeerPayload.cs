namespace Walrus.Peers;

/// <summary>
/// The bytes of a message in up to two parts, so that a service can put its own header before bytes that it already has, without a copy.
/// They are copied when the message is queued; each sending method says until when they must not change.
/// </summary>
/// <param name="Head">The first part.</param>
/// <param name="Body">The second part; the receiver sees one piece.</param>
public readonly record struct PeerPayload(ReadOnlyMemory<byte> Head, ReadOnlyMemory<byte> Body = default)
{
    /// <summary>No bytes.</summary>
    public static PeerPayload Empty => default;

    /// <summary>Bytes in both parts.</summary>
    public int Length => Head.Length + Body.Length;

    /// <summary>One part.</summary>
    public static implicit operator PeerPayload(ReadOnlyMemory<byte> bytes) => new(bytes);

    /// <summary>One part.</summary>
    public static implicit operator PeerPayload(byte[] bytes) => new(bytes);
}
