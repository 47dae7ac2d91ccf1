using Walrus.Cluster.Metadata;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Metadata;

/// <summary>Serializes the result of a forwarded proposal, which the Raft leader returns to the proposing node.</summary>
internal sealed class MetadataResultCodec : IResultCodec
{
    /// <inheritdoc/>
    public byte[] Encode(object? answer) => ResultCodec.Encode((MetadataResult)answer!);

    /// <inheritdoc/>
    public bool TryDecode(ReadOnlySpan<byte> bytes, out object? answer)
    {
        answer = ResultCodec.Decode(bytes);
        return answer is not null;
    }
}
