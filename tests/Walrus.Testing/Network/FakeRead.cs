using System.Buffers.Binary;
using System.Text;
using Walrus.Protocol;

namespace Walrus.Testing.Network;

public static class FakeRead
{
    /// <summary>The response to READ with one record, of a segment that begins at <paramref name="segmentBase"/>.</summary>
    public static byte[] Response(long segmentBase, long offset, byte[] value)
    {
        byte[] batch = RecordBatchWriter.Write([new BatchRecord(value)]);
        BinaryPrimitives.WriteInt64BigEndian(batch, offset);
        return [.. Encoding.ASCII.GetBytes($"OK {segmentBase} "), .. batch];
    }
}
