using System.Buffers;
using System.Text;

namespace Walrus.Peers;

/// <summary>
/// Encodes the payload of a hello or welcome frame, little-endian:
/// <code>
/// u16 version min | u16 version max | u8 lane | u8 0 | 16 cluster id | i64 node | i64 incarnation
/// | i64 expected node | u16 port | u8 n | n host (ASCII) | u16 level | 16 nonce (optional)
/// </code>
/// Trailing bytes are ignored for forward compatibility. Builds of format level 0 omit the level field.
/// </summary>
internal static class IntroductionCodec
{
    private const int HostAt = 49;

    public static byte[] Write(Introduction introduction)
    {
        PeerIdentity identity = introduction.Identity;
        byte[] host = Encoding.ASCII.GetBytes(identity.Advertised.Host);
        byte[] bytes = new byte[HostAt + host.Length + sizeof(ushort) + (introduction.Nonce is null ? 0 : MembershipProof.NonceBytes)];
        SpanWriter writer = new(bytes);
        writer.UInt16(introduction.Versions.Min);
        writer.UInt16(introduction.Versions.Max);
        writer.Byte((byte)introduction.Lane);
        writer.Byte(0);
        writer.Guid(identity.Cluster.Value);
        writer.Int64(identity.Node.Value);
        writer.Int64(identity.Incarnation.Value);
        writer.Int64(introduction.Expected.Value);
        writer.UInt16((ushort)identity.Advertised.Port);
        writer.Byte((byte)host.Length);
        writer.Bytes(host);
        writer.UInt16((ushort)identity.Level.Value);
        if (introduction.Nonce is { } nonce)
        {
            writer.Guid(nonce);
        }

        return bytes;
    }

    /// <summary>Decodes a payload. Returns false if it is invalid, and never throws.</summary>
    public static bool TryRead(in ReadOnlySequence<byte> payload, out Introduction? introduction)
    {
        introduction = null;
        SpanReader reader = new(payload.Length <= PeerOptions.HandshakeBytesMax ? payload.ToArray() : []);
        VersionRange versions = new(reader.UInt16(), reader.UInt16());
        PeerLane lane = (PeerLane)reader.Byte();
        byte reserved = reader.Byte();
        ClusterId cluster = new(reader.Guid());
        NodeId node = new(reader.Int64());
        Incarnation incarnation = new(reader.Int64());
        NodeId expected = new(reader.Int64());
        int port = reader.UInt16();
        string host = Encoding.Latin1.GetString(reader.Bytes(reader.Byte()));
        FormatLevel level = reader.Remaining == 0 ? FormatLevel.First : new FormatLevel(reader.UInt16());
        Guid? nonce = reader.Remaining >= MembershipProof.NonceBytes ? reader.Guid() : null;
        bool isNamed = node.Value > 0 && incarnation.Value > 0;
        bool isGuest = node.IsNone && incarnation.Value == 0;
        if (reader.IsFailed || lane > PeerLane.Bulk || reserved != 0 || !(isNamed || isGuest) || expected.Value < 0
            || versions.Min > versions.Max
            || !PeerAddress.TryCreate(host, port, out PeerAddress advertised))
        {
            return false;
        }

        PeerIdentity identity = new(cluster, node, incarnation, advertised) { Level = level };
        introduction = new Introduction(versions, lane, identity, expected) { Nonce = nonce };
        return true;
    }
}
