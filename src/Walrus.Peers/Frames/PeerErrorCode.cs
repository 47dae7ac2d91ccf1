using System.Globalization;

namespace Walrus.Peers;

/// <summary>
/// The error code of a rejected peer request. Codes below <see cref="ServicesFrom"/> belong to the transport, and the others to services.
/// </summary>
public readonly record struct PeerErrorCode(ushort Value)
{
    /// <summary>The first code that services may use.</summary>
    public const ushort ServicesFrom = 256;

    /// <summary>No handler is registered for the channel and kind, for example on an older build.</summary>
    public static PeerErrorCode UnknownKind => new(1);

    /// <summary>Too many requests are in flight. The request was not executed.</summary>
    public static PeerErrorCode Busy => new(2);

    /// <summary>The handler threw. The request may have taken effect.</summary>
    public static PeerErrorCode HandlerFailed => new(3);

    /// <summary>The node is stopping; nothing was done.</summary>
    public static PeerErrorCode Stopping => new(4);

    /// <summary>The caller cancelled the request. It may have taken effect.</summary>
    public static PeerErrorCode Cancelled => new(5);

    /// <summary>The request was executed, but its response exceeds the frame size limit.</summary>
    public static PeerErrorCode ResponseTooLarge => new(6);

    /// <summary>Formats the code as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
