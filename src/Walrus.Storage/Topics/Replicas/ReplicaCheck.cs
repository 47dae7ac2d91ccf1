using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Topics.Replicas;

/// <summary>What is taken beside plain batches without a gap.</summary>
/// <param name="MayHaveHoles">Offsets without an entry.</param>
/// <param name="MayLeaveOut">Such offsets between two batches, too.</param>
/// <param name="MayBeCompressed">Compressed batches.</param>
internal readonly record struct ReplicaRules(bool MayHaveHoles, bool MayLeaveOut, bool MayBeCompressed);

/// <summary>What is asked of bytes that come from another node before they become part of a log. Pure.</summary>
internal static class ReplicaCheck
{
    /// <summary>
    /// Null when <paramref name="batches"/> are one or more whole, intact batches whose offsets ascend; else what is wrong, and where the batch begins.
    /// </summary>
    /// <param name="batches">What was sent.</param>
    /// <param name="rules">What is taken.</param>
    /// <param name="decompressor">Looks at the entries of compressed batches; null when the other node has done that.</param>
    /// <param name="recordBytes">What they take in the journal, frames and padding included; at most <see cref="int.MaxValue"/>.</param>
    /// <param name="position">Where the wrong batch begins.</param>
    public static string? Fault(ReadOnlySpan<byte> batches, in ReplicaRules rules, BatchDecompressor? decompressor, out int recordBytes, out int position)
    {
        recordBytes = 0;
        position = 0;
        if (batches.IsEmpty)
        {
            return "there is none";
        }

        long bytes = 0;
        Offset? next = null;
        while (position < batches.Length)
        {
            ReadOnlySpan<byte> rest = batches[position..];
            if (!BatchHeader.TryRead(rest, out BatchHeader header) || header.TotalBytes > rest.Length)
            {
                return rest.Length < BatchHeader.Bytes ? "it ends within its header" : "its header is invalid, or the batch is truncated";
            }

            ReadOnlySpan<byte> batch = rest[..header.TotalBytes];
            BatchFault fault = BatchCheck.VerifyEntries(batch);
            if (fault == BatchFault.Compressed && rules.MayBeCompressed)
            {
                if (decompressor?.Inflates(batch, header) == false)
                {
                    return "its compressed entries cannot be read";
                }

                fault = BatchFault.None;
            }

            if (fault != BatchFault.None)
            {
                return fault == BatchFault.Compressed ? $"it is compressed, which requires store level {StoreLevels.Compression}: raise the store's level" : $"it is not intact ({fault})";
            }

            if (next is { } wanted && (header.BaseOffset < wanted || (header.BaseOffset > wanted && !rules.MayLeaveOut)))
            {
                return $"it begins at offset {header.BaseOffset}, and the one before ends at {wanted}";
            }

            if (!rules.MayHaveHoles && (header.HasHoles || header.BaseOffset > next))
            {
                return $"it has offsets without an entry, which requires store level {StoreLevels.Holes}: raise the store's level";
            }

            next = header.NextOffset;
            bytes += RecordFrame.PaddedBytes(RecordFrame.Bytes + batch.Length);
            position += batch.Length;
        }

        recordBytes = (int)Math.Min(bytes, int.MaxValue);
        return null;
    }
}
