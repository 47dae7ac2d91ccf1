namespace Walrus.Broker.Network;

/// <summary>What a client speaks.</summary>
internal enum ClientProtocol
{
    /// <summary>Too little has come to tell.</summary>
    Unknown = 0,

    /// <summary>The text protocol of Walrus.</summary>
    Text,

    /// <summary>The Kafka protocol.</summary>
    Kafka,

    /// <summary>TLS, which this port does not expect.</summary>
    Tls,
}

/// <summary>
/// Tells from the first bytes of a connection what it speaks, so that one port serves all. Both protocols begin with a length of four bytes, which count from
/// opposite ends; behind it stands a letter in the text protocol, and the high byte of a small number in Kafka's.
/// </summary>
internal static class ProtocolSignature
{
    /// <summary>How many bytes are enough to tell.</summary>
    public const int Enough = 6;

    private const byte TlsHandshake = 0x16;
    private const byte TlsMajorVersion = 3;
    private const byte ClientHello = 1;

    /// <summary>The highest first byte of a Kafka request: lengths below 32 MiB.</summary>
    private const byte KafkaLengthMax = 1;

    /// <summary>Tells it, or says that more has to come. Most text frames are short, and known by their first byte.</summary>
    public static ClientProtocol Tell(ReadOnlySpan<byte> first)
    {
        if (first.IsEmpty)
        {
            return ClientProtocol.Unknown;
        }

        if (first[0] == TlsHandshake)
        {
            return first.Length > 1 && first[1] != TlsMajorVersion ? ClientProtocol.Text
                : first.Length < Enough ? ClientProtocol.Unknown
                : first[Enough - 1] == ClientHello ? ClientProtocol.Tls
                : ClientProtocol.Text;
        }

        return first[0] > KafkaLengthMax ? ClientProtocol.Text
            : first.Length >= sizeof(int) && first[..sizeof(int)].IndexOfAnyExcept((byte)0) < 0 ? ClientProtocol.Text // A frame of length 0, which is answered at once.
            : first.Length <= sizeof(int) ? ClientProtocol.Unknown
            : first[sizeof(int)] == 0 ? ClientProtocol.Kafka
            : ClientProtocol.Text;
    }
}
