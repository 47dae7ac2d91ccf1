namespace Walrus.Kafka;

/// <summary>
/// The SaslHandshake request (API key 17). <c>IsBare</c> is true for version 0, after which SASL tokens are sent without Kafka headers.
/// </summary>
public sealed record SaslHandshakeRequest(string Mechanism, bool IsBare)
{
    /// <summary>Decodes the request body.</summary>
    public static SaslHandshakeRequest Read(ref KafkaReader from) => new(from.Text(), from.Version == 0);
}

/// <summary>The SaslHandshake response. It lists the enabled mechanisms.</summary>
public sealed record SaslHandshakeResponse(KafkaError Error, IReadOnlyList<string> Mechanisms) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Error(Error);
        to.Values(Mechanisms, static (at, mechanism) => at.Text(mechanism));
        to.EndStruct();
    }
}
