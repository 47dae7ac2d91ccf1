namespace Walrus.Peers;

/// <summary>What a handler makes of a request: an answer, or a refusal with a code of its own.</summary>
public readonly struct PeerReply
{
    /// <summary>The answer's bytes; none of a refusal.</summary>
    public PeerPayload Payload { get; private init; }

    /// <summary>Null for an answer.</summary>
    public RefusalCode? Refusal { get; private init; }

    /// <summary>Why, for a person; empty for an answer.</summary>
    public string Text { get; private init; }

    /// <summary>Disposed when the payload has been copied, or is not needed.</summary>
    internal IDisposable? Owner { get; private init; }

    /// <summary>
    /// An answer. Its bytes are copied some time after the handler has returned, when the queue has room; until then they must not change.
    /// <paramref name="owner"/> is disposed after that, so they may lie in pooled memory.
    /// </summary>
    public static PeerReply Answer(PeerPayload payload, IDisposable? owner = null) => new() { Payload = payload, Owner = owner, Text = "" };

    /// <summary>A refusal. The text is cut at <see cref="Limits.PeerRefusalTextBytesMax"/> bytes.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The code belongs to the link (below <see cref="RefusalCode.ServicesFrom"/>).</exception>
    public static PeerReply Refuse(RefusalCode code, string text)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(code.Value, RefusalCode.ServicesFrom, nameof(code));
        return RefuseForLink(code, text);
    }

    internal static PeerReply RefuseForLink(RefusalCode code, string text) => new() { Refusal = code, Text = text };
}
