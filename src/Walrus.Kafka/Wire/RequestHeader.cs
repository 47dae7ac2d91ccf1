namespace Walrus.Kafka;

/// <summary>The header of a Kafka request: the API, its version, the correlation ID and the client ID.</summary>
public readonly record struct RequestHeader(ApiRange Range, short Version, int Correlation, string? ClientId)
{
    /// <summary>The synthetic header for a raw SASL token, which clients send after SaslHandshake v0.</summary>
    public static RequestHeader OfBareToken { get; } = new(ApiVersionTable.Find((short)ApiKey.SaslAuthenticate)!.Value, 0, 0, null);

    /// <summary>
    /// Decodes the header and positions <paramref name="fields"/> at the body. Returns false for a malformed header or an unsupported API
    /// version; the caller must then close the connection. ApiVersions is accepted in any version, so that the client can negotiate.
    /// </summary>
    public static bool TryRead(ReadOnlyMemory<byte> body, out RequestHeader header, out KafkaReader fields)
    {
        KafkaReader from = new(body, version: 0, isFlexible: false);
        short key = from.Int16();
        short version = from.Int16();
        int correlation = from.Int32();
        string? client = from.NullableText(); // The client ID is never a compact string.
        header = default;
        fields = default;
        if (from.IsBroken || ApiVersionTable.Find(key) is not { } range || !(range.Serves(version) || range.Key == ApiKey.ApiVersions))
        {
            return false;
        }

        header = new RequestHeader(range, version, correlation, client);
        fields = new KafkaReader(body[^from.Remaining..], version, range.IsFlexible(version));
        if (range.Serves(version))
        {
            fields.EndStruct();
        }

        return !fields.IsBroken;
    }

    /// <summary>Encodes the request header.</summary>
    public void Write(System.Buffers.IBufferWriter<byte> into)
    {
        KafkaWriter to = new(into, Version, isFlexible: false);
        to.Int16((short)Range.Key);
        to.Int16(Version);
        to.Int32(Correlation);
        to.Text(ClientId); // The client ID is never a compact string.
        new KafkaWriter(into, Version, Range.IsFlexible(Version)).EndStruct();
    }

    /// <summary>
    /// Encodes the response header. ApiVersions always uses header version 0, because versions have not been negotiated yet.
    /// </summary>
    public void WriteResponseHeader(System.Buffers.IBufferWriter<byte> into)
    {
        KafkaWriter to = new(into, Version, Range.IsFlexible(Version) && Range.Key != ApiKey.ApiVersions);
        to.Int32(Correlation);
        to.EndStruct();
    }
}
