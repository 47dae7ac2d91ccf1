using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>Checks batches to their last entry, inflating those that are compressed.</summary>
internal sealed class EntryCheck(Codecs codecs)
{
    private readonly BatchDecompressor _decompressor = new(codecs);

    /// <summary>Total: any bytes give an answer.</summary>
    public BatchFault Verify(ReadOnlySpan<byte> batch)
    {
        BatchFault fault = BatchCheck.VerifyEntries(batch);
        if (fault != BatchFault.Compressed || !BatchHeader.TryRead(batch, out BatchHeader header))
        {
            return fault;
        }

        return _decompressor.Inflates(batch, header) ? BatchFault.None : BatchFault.BadEntries;
    }
}
