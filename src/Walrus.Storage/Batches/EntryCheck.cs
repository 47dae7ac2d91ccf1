using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>Validates every entry of a batch, decompressing it if necessary.</summary>
internal sealed class EntryCheck(Codecs codecs)
{
    private readonly BatchDecompressor _decompressor = new(codecs);

    /// <summary>Validates a batch and each of its entries, and returns the first fault. Does not throw on malformed input.</summary>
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
