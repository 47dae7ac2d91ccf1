namespace Walrus.Kafka;

/// <summary>What stands before the fields of every request.</summary>
/// <param name="Range">The request and the versions that are served.</param>
/// <param name="Version">The version of this one.</param>
/// <param name="Correlation">Comes back with the answer.</param>
/// <param name="ClientId">What the client calls itself; null when it does not.</param>
public readonly record struct RequestHeader(ApiRange Range, short Version, int Correlation, string? ClientId)
{
    /// <summary>That of a login's message that came without one, as the oldest clients send it.</summary>
    public static RequestHeader OfBareToken { get; } = new(ApiVersionTable.Find((short)ApiKey.SaslAuthenticate)!.Value, 0, 0, null);

    /// <summary>
    /// Reads the header of a frame's body and leaves <paramref name="fields"/> at the fields. Fails for a request or a version that is not served, and for
    /// bytes that are no header: the connection has to end then, as Kafka's does. Only ApiVersions is read in unknown versions, because its answer tells the
    /// client which ones there are.
    /// </summary>
    public static bool TryRead(ReadOnlyMemory<byte> body, out RequestHeader header, out KafkaReader fields)
    {
        KafkaReader from = new(body, version: 0, isFlexible: false);
        short key = from.Int16();
        short version = from.Int16();
        int correlation = from.Int32();
        string? client = from.NullableText(); // Never compact, in no version.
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

    /// <summary>Writes this header, as a client does; the fields follow.</summary>
    public void Write(System.Buffers.IBufferWriter<byte> into)
    {
        KafkaWriter to = new(into, Version, isFlexible: false);
        to.Int16((short)Range.Key);
        to.Int16(Version);
        to.Int32(Correlation);
        to.Text(ClientId); // Never compact, in no version.
        new KafkaWriter(into, Version, Range.IsFlexible(Version)).EndStruct();
    }

    /// <summary>
    /// Writes the head of the answer. The answer to ApiVersions has none of the newer kind: the client does not know yet what is spoken here.
    /// </summary>
    public void WriteAnswerHead(System.Buffers.IBufferWriter<byte> into)
    {
        KafkaWriter to = new(into, Version, Range.IsFlexible(Version) && Range.Key != ApiKey.ApiVersions);
        to.Int32(Correlation);
        to.EndStruct();
    }
}
