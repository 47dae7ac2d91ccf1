using System.Diagnostics.CodeAnalysis;
using System.Text;
using Walrus.Storage;

namespace Walrus.Consensus.Runtime;

/// <summary>Serializes a <see cref="StateValue"/>, little-endian with a trailing CRC-32C (docs/internals/formats/raft-store.md).</summary>
internal static class StateValueCodec
{
    /// <summary>Maximum stored length of the text that explains why a node may not vote in Raft elections, such as a data loss.</summary>
    public const int LossCharsMax = 400;

    private const byte Version = 1;
    private const byte HasLoss = 1;
    private const byte HasSnapshot = 2;

    /// <summary>Serializes the persistent Raft state into at most <see cref="LogEngine.ValueBytesMax"/> bytes.</summary>
    public static byte[] Encode(StateValue state)
    {
        Span<byte> bytes = stackalloc byte[LogEngine.ValueBytesMax];
        SpanWriter writer = new(bytes);
        writer.Byte(Version);
        writer.Byte((byte)((state.Loss is null ? 0 : HasLoss) | (state.Snapshot is null ? 0 : HasSnapshot)));
        writer.Guid(state.Store);
        writer.Int64(state.Node.Value);
        writer.Int64(state.HardState.Term.Value);
        writer.Int64(state.HardState.Vote.Value);
        writer.Int64(state.HardState.Committed.Value);
        writer.Int64(state.Log);
        writer.Position(state.Base);
        writer.Counted(state.Founders.Voters.IsEmpty ? [] : MembershipCodec.Encode(state.Founders));
        if (state.Loss is not null)
        {
            writer.Counted(Encoding.UTF8.GetBytes(Shortened(state.Loss)));
        }

        if (state.Snapshot is { } snapshot)
        {
            writer.Int64(snapshot.Number);
            writer.Snapshot(snapshot.Snapshot);
        }

        writer.UInt32(Crc32C.Compute(bytes[..writer.Written]));
        return bytes[..writer.Written].ToArray();
    }

    /// <summary>Returns false unless the input is exactly one valid state value.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out StateValue? state)
    {
        SpanReader reader = new(bytes);
        byte version = reader.Byte();
        byte flags = reader.Byte();
        StateValue read = new()
        {
            Store = reader.Guid(),
            Node = new NodeId(reader.Int64()),
            HardState = new HardState(new Term(reader.Int64()), new NodeId(reader.Int64()), reader.Index()),
            Log = reader.Int64(),
            Base = reader.Position(),
            Founders = reader.Members(mayBeEmpty: true),
            Loss = (flags & HasLoss) == 0 ? null : Encoding.UTF8.GetString(reader.Bytes(reader.UInt16())),
            Snapshot = (flags & HasSnapshot) == 0 ? null : (reader.Int64(), reader.Snapshot()),
        };
        uint checksum = reader.UInt32();
        bool isSound = reader.IsComplete && version == Version && (flags & ~(HasLoss | HasSnapshot)) == 0
            && checksum == Crc32C.Compute(bytes[..^sizeof(uint)]) && IsSound(read);
        state = isSound ? read : null;
        return isSound;
    }

    private static bool IsSound(StateValue state) =>
        state.Node.Value > 0 && state.Log > 0 && state.HardState.Term >= Term.Zero && state.HardState.Committed >= LogIndex.Zero
        && state.Base.Index >= LogIndex.Zero && state.Base.Term >= Term.Zero && state.Base.Index.Value <= MessageRules.LogPositionMax
        && state.Snapshot is not ({ Number: <= 0 } or { Snapshot.Bytes: < 0 or > MessageRules.SnapshotBytesMax });

    private static string Shortened(string text) => text.Length <= LossCharsMax ? text : text[..LossCharsMax];
}
