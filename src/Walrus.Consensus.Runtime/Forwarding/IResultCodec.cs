namespace Walrus.Consensus.Runtime;

/// <summary>Serializes state machine results that the leader returns to a proposing node. Must be thread-safe.</summary>
public interface IResultCodec
{
    /// <summary>
    /// Encodes a result, which may be null. If this throws or exceeds <see cref="ForwardFormat.AnswerBytesMax"/>, the proposer sees an
    /// unknown outcome.
    /// </summary>
    byte[] Encode(object? response);

    /// <summary>Decodes a result from another node. Returns false for invalid input and must not throw.</summary>
    bool TryDecode(ReadOnlySpan<byte> bytes, out object? response);
}
