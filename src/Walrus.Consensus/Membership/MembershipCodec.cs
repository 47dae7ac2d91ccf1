using System.Diagnostics.CodeAnalysis;

namespace Walrus.Consensus;

/// <summary>
/// Serializes a membership: version (1 byte), voter count (2), learner count (2) and the IDs (8 each), little-endian. An entry holds the
/// full membership, so a rollback only needs the previous entry.
/// </summary>
public static class MembershipCodec
{
    private const byte Version = 1;

    private const int HeaderBytes =
        sizeof(byte) // version
        + sizeof(ushort) // voters
        + sizeof(ushort); // learners

    /// <summary>Returns the encoded size in bytes.</summary>
    public static int EncodedBytes(MemberSet members) => HeaderBytes + (members.Count * sizeof(long));

    /// <summary>Encodes a membership.</summary>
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
