using System.Buffers;

namespace Walrus.Peers;

/// <summary>A whole frame whose checksum holds.</summary>
/// <param name="Header">Its header.</param>
/// <param name="Payload">A slice of the bytes it was read from: valid as long as they are.</param>
internal readonly record struct Frame(FrameHeader Header, ReadOnlySequence<byte> Payload);

/// <summary>The fields of a frame's header that mean something to those above the codec.</summary>
/// <param name="Kind">What it is for.</param>
/// <param name="Channel">The channel of messages and requests, else 0.</param>
/// <param name="Code">The message kind of those, the code of a refusal, else 0.</param>
/// <param name="Correlation">Which request it belongs to, from 1; 0 where there is none.</param>
internal readonly record struct FrameHeader(FrameKind Kind, ushort Channel = 0, ushort Code = 0, ulong Correlation = 0);

/// <summary>What a frame is for. The numbers are on the wire (docs/formats/peer-frames.md).</summary>
internal enum FrameKind : byte
{
    /// <summary>No frame has it.</summary>
    None = 0,

    /// <summary>The dialler introduces itself; the first frame of every connection.</summary>
    Hello = 1,

    /// <summary>The answer to a hello: the other side's introduction.</summary>
    Welcome = 2,

    /// <summary>Either side will not talk; the last frame of a connection.</summary>
    Reject = 3,

    /// <summary>Still there; no answer.</summary>
    Ping = 4,

    /// <summary>The server's response to a hello with a nonce: its own nonce and its proof of the cluster secret.</summary>
    Challenge = 5,

    /// <summary>The client's proof of the cluster secret.</summary>
    Proof = 6,

    /// <summary>A one-way message.</summary>
    Message = 16,

    /// <summary>A request; its correlation is answered by <see cref="Answer"/> or <see cref="Refusal"/>.</summary>
    Request = 17,

    /// <summary>The caller has stopped waiting for this request.</summary>
    Cancel = 18,

    /// <summary>The handler's answer.</summary>
    Answer = 19,

    /// <summary>A code and a text instead of an answer.</summary>
    Refusal = 20,
}

/// <summary>What reading bytes as a frame came to. All but the first two are final: the stream cannot be followed any more.</summary>
internal enum FrameStatus
{
    /// <summary>A frame.</summary>
    Frame,

    /// <summary>The bytes end before the frame does.</summary>
    NeedMore,

    /// <summary>These are no peer frames.</summary>
    BadMagic,

    /// <summary>Peer frames of a version that this code does not know.</summary>
    BadVersion,

    /// <summary>The payload would be longer than allowed.</summary>
    TooLong,

    /// <summary>The checksum does not hold.</summary>
    BadChecksum,

    /// <summary>The checksum holds, but kind, flags or reserved bits are unknown.</summary>
    BadHeader,
}
