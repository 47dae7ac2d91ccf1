using System.Buffers;

namespace Walrus.Peers;

/// <summary>A complete frame with a verified checksum. The payload is a slice of the read buffer.</summary>
internal readonly record struct Frame(FrameHeader Header, ReadOnlySequence<byte> Payload);

/// <summary>The decoded fields of a frame header.</summary>
/// <param name="Kind">The frame type.</param>
/// <param name="Channel">The channel of a message or request; otherwise 0.</param>
/// <param name="Code">The message kind, or the error code of a rejection; otherwise 0.</param>
/// <param name="Correlation">The request's correlation ID, starting at 1; otherwise 0.</param>
internal readonly record struct FrameHeader(FrameKind Kind, ushort Channel = 0, ushort Code = 0, ulong Correlation = 0);

/// <summary>The frame type. The values are part of the wire format (docs/internals/formats/peer-frames.md).</summary>
internal enum FrameKind : byte
{
    None = 0,

    /// <summary>The client's identity. The first frame of every connection.</summary>
    Hello = 1,

    /// <summary>The server's identity, sent when the server accepts the client's <see cref="Hello"/> frame.</summary>
    Welcome = 2,

    /// <summary>Either side rejects the handshake. The connection then closes.</summary>
    Reject = 3,

    /// <summary>A keep-alive. It has no response.</summary>
    Ping = 4,

    /// <summary>
    /// The server's authentication challenge, sent if the client's <see cref="Hello"/> has a nonce. Contains the server's nonce and a
    /// signature made with the cluster secret.
    /// </summary>
    Challenge = 5,

    /// <summary>The client's response to a <see cref="Challenge"/>: a signature made with the cluster secret.</summary>
    Proof = 6,

    /// <summary>A one-way message.</summary>
    Message = 16,

    /// <summary>A request. The response, an <see cref="Answer"/> or <see cref="Refusal"/> frame, has the same correlation ID.</summary>
    Request = 17,

    /// <summary>Cancels the request with the same correlation ID, because the caller has stopped waiting.</summary>
    Cancel = 18,

    /// <summary>A successful response.</summary>
    Answer = 19,

    /// <summary>An error response with a code and a message.</summary>
    Refusal = 20,
}

/// <summary>
/// The result of decoding a frame. Any value except <see cref="FrameStatus.Frame"/> and <see cref="FrameStatus.NeedMore"/> closes the
/// connection.
/// </summary>
internal enum FrameStatus
{
    Frame,

    /// <summary>The frame is incomplete.</summary>
    NeedMore,

    /// <summary>The data is not the peer protocol.</summary>
    BadMagic,

    /// <summary>The frame version is unknown.</summary>
    BadVersion,

    /// <summary>The payload length exceeds the limit.</summary>
    TooLong,

    /// <summary>The checksum does not match.</summary>
    BadChecksum,

    /// <summary>The frame has an unknown type, flags or reserved bits.</summary>
    BadHeader,
}
