using System.Buffers;
using System.Text;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Groups;

namespace Walrus.Cluster.Coordinators;

/// <summary>The client details that accompany a request when it is forwarded to its coordinator.</summary>
/// <param name="Host">The client's host in Kafka's format.</param>
/// <param name="Connection">See <see cref="Walrus.Kafka.Transactions.ConnectionFence"/>.</param>
/// <param name="Principal">The authenticated user. A subscription pattern matches only the topics that this user may access.</param>
internal sealed record RelayOrigin(string Host, Guid Connection = default, GroupPrincipal? Principal = null)
{
    /// <summary>The host of a request that a broker sends itself. No network client has it.</summary>
    public const string InternalHost = "/unknown";

    /// <summary>The client ID of an internal request that restores a backup.</summary>
    public const string RestoreClientId = "walrus-restore";

    /// <summary>The client ID of an internal request that copies offsets for a mirror.</summary>
    public const string MirrorClientId = "walrus-mirror";

    /// <summary>The client ID of an internal OffsetFetch. Its response omits the metadata, which can be 4 KiB for each offset.</summary>
    public const string OffsetsOnlyClientId = "walrus-offsets";

    /// <summary>Removes the origin from the start of a payload. Returns null if it is malformed.</summary>
    public static RelayOrigin? Take(ref ReadOnlyMemory<byte> payload)
    {
        if (payload.IsEmpty || payload.Length <= payload.Span[0])
        {
            return null;
        }

        RelayOrigin origin = new(Encoding.UTF8.GetString(payload.Span.Slice(1, payload.Span[0])));
        payload = payload[(1 + payload.Span[0])..];
        KafkaReader from = new(payload, version: 0, isFlexible: true);
        origin = origin with { Connection = from.Uuid(), Principal = GroupPrincipal.Read(ref from) };
        payload = payload[^from.Remaining..];
        return from.IsBroken ? null : origin;
    }

    public ReadOnlyMemory<byte> Encode()
    {
        byte[] host = Encoding.UTF8.GetBytes(Host);
        ArrayBufferWriter<byte> bytes = new();
        KafkaWriter to = new(bytes, version: 0, isFlexible: true);
        to.Raw([(byte)host.Length, .. host]);
        to.Uuid(Connection);
        GroupPrincipal.Write(to, Principal);
        return bytes.WrittenMemory;
    }
}
