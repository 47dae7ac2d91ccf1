using System.Diagnostics.CodeAnalysis;

namespace Walrus.Consensus;

/// <summary>
/// A membership as the bytes of a log entry: version (1 byte, 1), voters (2 bytes), learners (2 bytes), then the ids of both (8 bytes each), all
/// little-endian. The whole membership, not the change: a truncated change is rolled back by reading the one before.
/// </summary>
public static class MembershipCodec
{
    private const byte Version = 1;

    private const int HeaderBytes =
        sizeof(byte) // version
        + sizeof(ushort) // voters
        + sizeof(ushort); // learners

    /// <summary>How many bytes <see cref="Encode"/> gives.</summary>
    public static int EncodedBytes(MemberSet members) => HeaderBytes + (members.Count * sizeof(long));

    /// <summary>The bytes of <paramref name="members"/>.</summary>
    public static byte[] Encode(MemberSet members)
    {
        byte[] bytes = new byte[EncodedBytes(members)];
        SpanWriter writer = new(bytes);
        writer.Byte(Version);
        writer.UInt16((ushort)members.Voters.Length);
        writer.UInt16((ushort)members.Learners.Length);
        foreach (NodeId node in members.All)
        {
            writer.Int64(node.Value);
        }

        return bytes;
    }

    /// <summary>False when the bytes are not exactly one membership with at least one voter.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out MemberSet? members)
    {
        members = null;
        SpanReader reader = new(bytes);
        byte version = reader.Byte();
        int voters = reader.UInt16();
        int count = voters + reader.UInt16();
        if (version != Version || voters == 0 || reader.Remaining != count * sizeof(long))
        {
            return false;
        }

        NodeId[] nodes = new NodeId[count];
        for (int i = 0; i < count; i++)
        {
            nodes[i] = new NodeId(reader.Int64());
        }

        members = MemberSet.TryCreate(nodes[..voters], nodes[voters..]);
        return members is not null;
    }
}
