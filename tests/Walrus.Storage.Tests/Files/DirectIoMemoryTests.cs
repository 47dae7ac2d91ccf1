using Walrus.Storage.Files;

namespace Walrus.Storage.Tests.Files;

public sealed class DirectIoMemoryTests
{
    private const int Mebibyte = 1024 * 1024;

    [Fact]
    public void Take_UntilTheRegionIsFull_ReturnsAlignedBuffersThatDoNotOverlap()
    {
        using DirectIoMemory memory = new(3 * Mebibyte);
        AlignedBuffer[] buffers = [memory.Take(Mebibyte), memory.Take(2 * Mebibyte)];

        buffers[0].Span.Fill(1);
        buffers[1].Span.Fill(2);

        buffers[0].Span.Count((byte)1).ShouldBe(Mebibyte);
        buffers.Select(static buffer => (long)buffer.Address % AlignedBuffer.DirectIoBlockBytes).ShouldBe([0, 0]);
        Should.Throw<ArgumentOutOfRangeException>(() => memory.Take(AlignedBuffer.DirectIoBlockBytes));
    }

    [Fact]
    public void Buffer_AfterItsRegionIsDisposed_Throws()
    {
        DirectIoMemory memory = new(Mebibyte);
        AlignedBuffer buffer = memory.Take(Mebibyte);

        memory.Dispose();

        Should.Throw<ObjectDisposedException>(() => buffer.Span.Clear());
    }
}
