namespace Walrus.Storage;

/// <summary>Copies small values into shared arrays to reduce GC work. A live value keeps its whole array alive.</summary>
internal struct ValueBlocks(int bytesExpected)
{
    private const int BlockBytes = 32 * 1024; // Below the large object heap threshold.

    private int _bytesExpected = bytesExpected;
    private byte[] _block = [];
    private int _used;

    /// <summary>Copies a value. Large values get their own array.</summary>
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
