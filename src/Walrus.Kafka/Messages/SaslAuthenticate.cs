namespace Walrus.Kafka;

/// <summary>The SaslAuthenticate request (API key 36).</summary>
public sealed record SaslAuthenticateRequest(ReadOnlyMemory<byte> Token)
{
    /// <summary>Decodes the request body.</summary>
    public static SaslAuthenticateRequest Read(ref KafkaReader from)
    {
        SaslAuthenticateRequest request = new(from.Bytes());
        from.EndStruct();
        return request;
    }
}

/// <summary>The SaslAuthenticate response.</summary>
public sealed record SaslAuthenticateResponse(KafkaError Error, ReadOnlyMemory<byte> Token, string? Reason = null) : IKafkaResponse
{
    /// <summary>The session lifetime, within which the client must re-authenticate (KIP-368). Zero means unlimited.</summary>
    public TimeSpan Lasts { get; init; }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Error(Error);
        to.Text(Reason);
        to.Bytes(Token.Span);
        if (to.Version >= 1)
        {
            to.Int64((long)Lasts.TotalMilliseconds);
        }

        to.EndStruct();
    }
}
