namespace Walrus.Storage;

/// <summary>
/// Copies values that are read together and used together into few arrays: a thousand small ones cost the collector more than their copies cost. Keeping one
/// value alive keeps its whole block.
/// </summary>
/// <param name="bytesExpected">Bytes of all values, about: a block is no larger.</param>
internal struct ValueBlocks(int bytesExpected)
{
    private const int BlockBytes = 32 * 1024; // Far below what the collector takes for large, and treats as old.

    private int _bytesExpected = bytesExpected;
    private byte[] _block = [];
    private int _used;

    /// <summary>A copy of a value, in the present block or a new one; a large value has one of its own.</summary>
    public ReadOnlyMemory<byte> Copy(ReadOnlySpan<byte> value)
    {
        if (value.Length > BlockBytes / 4)
        {
            return value.ToArray();
        }

        if (value.Length > _block.Length - _used)
        {
            _block = GC.AllocateUninitializedArray<byte>(Math.Max(value.Length, Math.Min(_bytesExpected, BlockBytes)));
            _used = 0;
        }

        Memory<byte> copy = _block.AsMemory(_used, value.Length);
        value.CopyTo(copy.Span);
        _used += value.Length;
        _bytesExpected -= value.Length;
        return copy;
    }
}
