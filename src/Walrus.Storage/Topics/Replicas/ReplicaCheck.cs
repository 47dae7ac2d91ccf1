using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Topics.Replicas;

/// <summary>Whether replicated data may have offset gaps within batches, gaps between batches, or compression.</summary>
internal readonly record struct ReplicaRules(bool MayHaveHoles, bool MayLeaveOut, bool MayBeCompressed);

/// <summary>Validates batches received from another node.</summary>
internal static class ReplicaCheck
{
    /// <summary>Returns a validation error, or null if all batches are valid and in order.</summary>
    /// <param name="batches">The concatenated batches.</param>
    /// <param name="rules">The allowed features.</param>
    /// <param name="decompressor">Validates compressed entries. Null if the sender has done so.</param>
    /// <param name="recordBytes">The journal space required.</param>
    /// <param name="position">The byte position of the invalid batch.</param>
    public static string? Fault(
        ReadOnlySpan<byte> batches, in ReplicaRules rules, BatchDecompressor? decompressor, out int recordBytes, out int position)
    {
        recordBytes = 0;
        position = 0;
        if (batches.IsEmpty)
        {
            return "the input is empty";
        }

        long bytes = 0;
        Offset? next = null;
        while (position < batches.Length)
        {
            ReadOnlySpan<byte> rest = batches[position..];
            if (!BatchHeader.TryRead(rest, out BatchHeader header) || header.TotalBytes > rest.Length)
            {
                return rest.Length < BatchHeader.Bytes
                    ? "the batch header is truncated"
                    : "the batch header is invalid, or the batch is truncated";
            }

            ReadOnlySpan<byte> batch = rest[..header.TotalBytes];
            BatchFault fault = BatchCheck.VerifyEntries(batch);
            if (fault == BatchFault.Compressed && rules.MayBeCompressed)
            {
                if (decompressor?.Inflates(batch, header) == false)
                {
                    return "the batch's compressed entries cannot be read";
                }

                fault = BatchFault.None;
            }

            if (fault != BatchFault.None)
            {
                return fault == BatchFault.Compressed
                    ? $"the batch is compressed, which requires format level {StoreLevels.Compression}: raise the store's format level"
                    : $"the batch is corrupt ({fault})";
            }

            if (next is { } wanted && (header.BaseOffset < wanted || (header.BaseOffset > wanted && !rules.MayLeaveOut)))
            {
                return $"the batch begins at offset {header.BaseOffset}, but the previous batch ends at {wanted}";
            }

            if (!rules.MayHaveHoles && (header.HasHoles || header.BaseOffset > next))
            {
                return $"the batch has offset gaps, which require format level {StoreLevels.Holes}: raise the store's format level";
            }

            next = header.NextOffset;
            bytes += RecordFrame.PaddedBytes(RecordFrame.Bytes + batch.Length);
            position += batch.Length;
        }

        recordBytes = (int)Math.Min(bytes, int.MaxValue);
        return null;
    }
}
