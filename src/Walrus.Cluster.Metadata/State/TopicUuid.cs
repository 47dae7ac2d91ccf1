using System.Buffers.Text;

namespace Walrus.Cluster.Metadata;

/// <summary>The random, globally unique topic ID that Kafka clients use to identify a topic (KIP-516).</summary>
public readonly record struct TopicUuid
{
    private TopicUuid(Guid value) => Value = value;

    /// <summary>No UUID, as at format level 0.</summary>
    public static TopicUuid None => default;

    /// <summary>The UUID, serialized in big-endian order.</summary>
    public Guid Value { get; }

    /// <summary>
    /// Creates a topic UUID from a random GUID. Sets two bits to fixed values, so that the result is not one of Kafka's reserved IDs and
    /// its text form does not start with a hyphen.
    /// </summary>
    public static TopicUuid Of(Guid random)
    {
        byte[] bytes = random.ToByteArray(bigEndian: true);
        bytes[0] = (byte)((bytes[0] & 0x3F) | 0x40);
        return new TopicUuid(new Guid(bytes, bigEndian: true));
    }

    /// <summary>Formats the UUID like Kafka: 22 characters of URL-safe Base64.</summary>
    public override string ToString() => Base64Url.EncodeToString(Value.ToByteArray(bigEndian: true));
}
