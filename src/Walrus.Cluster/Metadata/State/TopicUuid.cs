using System.Buffers.Text;

namespace Walrus.Cluster;

/// <summary>
/// Names a topic among those of all clusters: random, made with it, and never another's. Kafka's clients go by it (KIP-516), and take a topic of another
/// cluster for the same one when both have one id.
/// </summary>
public readonly record struct TopicUuid
{
    private TopicUuid(Guid value) => Value = value;

    /// <summary>None: topics of the first level have none.</summary>
    public static TopicUuid None => default;

    /// <summary>The number; the bytes go as they are written out.</summary>
    public Guid Value { get; }

    /// <summary>
    /// An id out of a random number. Two bits of it are fixed: so it is none of those that Kafka reserves (0 and 1), and its text does not begin with a hyphen.
    /// </summary>
    public static TopicUuid Of(Guid random)
    {
        byte[] bytes = random.ToByteArray(bigEndian: true);
        bytes[0] = (byte)((bytes[0] & 0x3F) | 0x40);
        return new TopicUuid(new Guid(bytes, bigEndian: true));
    }

    /// <summary>As Kafka writes it: base64 for URLs, 22 characters.</summary>
    public override string ToString() => Base64Url.EncodeToString(Value.ToByteArray(bigEndian: true));
}
