namespace Walrus.Broker.Network;

internal enum ClientProtocol
{
    /// <summary>Too few bytes have arrived to detect the protocol.</summary>
    Unknown = 0,

    Text,

    Kafka,

    Tls,
}

/// <summary>
/// Distinguishes TLS, native and Kafka connections on one port. A native frame starts with a little-endian length and an ASCII letter. A
/// Kafka request starts with a big-endian length and the API key's high byte, which is zero.
/// </summary>
internal static class ProtocolSignature
{
    /// <summary>The number of bytes that always suffices for detection.</summary>
    public const int Enough = 6;

    private const byte TlsHandshake = 0x16;
    private const byte TlsMajorVersion = 3;
    private const byte ClientHello = 1;

    /// <summary>The highest value of a Kafka request's first byte, which is the high byte of a length below 32 MiB.</summary>
    private const byte KafkaLengthMax = 1;

    /// <summary>Returns the protocol, or Unknown if more bytes are needed.</summary>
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
            // Four zero bytes are an empty native frame. Detect it without waiting for more bytes, so that it gets its error at once.
            : first.Length >= sizeof(int) && first[..sizeof(int)].IndexOfAnyExcept((byte)0) < 0 ? ClientProtocol.Text
            : first.Length <= sizeof(int) ? ClientProtocol.Unknown
            : first[sizeof(int)] == 0 ? ClientProtocol.Kafka
            : ClientProtocol.Text;
    }
}
