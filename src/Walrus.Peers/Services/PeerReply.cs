namespace Walrus.Peers;

/// <summary>A request handler's result: a response payload or an error.</summary>
public readonly struct PeerReply
{
    /// <summary>Maximum length of the error text in a response to a peer. Longer text is truncated.</summary>
    public const int RefusalTextBytesMax = 512;

    /// <summary>The response payload. Empty for an error.</summary>
    public PeerPayload Payload { get; private init; }

    /// <summary>The error code, or null on success.</summary>
    public PeerErrorCode? Rejection { get; private init; }

    /// <summary>The error message. Empty on success.</summary>
    public string Text { get; private init; }

    /// <summary>
    /// The owner of the payload's memory. The transport disposes it once the payload has been copied or is no longer needed.
    /// </summary>
    internal IDisposable? Owner { get; private init; }

    /// <summary>
    /// Creates a response. The payload is copied after the handler returns and must not change until then. <paramref name="owner"/> is
    /// disposed after the copy, so the payload can be pooled memory.
    /// </summary>
    public static PeerReply Answer(PeerPayload payload, IDisposable? owner = null) => new() { Payload = payload, Owner = owner, Text = "" };

    /// <summary>Creates an error response. The text is truncated to <see cref="RefusalTextBytesMax"/> bytes.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The code is below <see cref="PeerErrorCode.ServicesFrom"/>.</exception>
    public static PeerReply Reject(PeerErrorCode code, string text)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(code.Value, PeerErrorCode.ServicesFrom, nameof(code));
        return RejectForLink(code, text);
    }

    internal static PeerReply RejectForLink(PeerErrorCode code, string text) => new() { Rejection = code, Text = text };
}
