using System.Buffers;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>Encodes cursor coordinator requests (docs/internals/formats/cursors.md).</summary>
internal static class CursorRequestCodec
{
    private const byte Version = 1;

    public static byte[] Encode(in CursorRpcRequest request)
    {
        ArrayBufferWriter<byte> into = new();
        MetadataWriter writer = new(into);
        writer.Byte(Version);
        writer.Byte((byte)request.Verb);
        writer.Write(request.Key);
        if (request.Verb == CursorVerb.Place)
        {
            writer.Number(request.Position.Value);
        }

        return into.WrittenSpan.ToArray();
    }

    /// <summary>Returns false if the request is malformed.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out CursorRpcRequest request)
    {
        MetadataReader reader = new(bytes);
        bool isKnown = reader.Byte() == Version;
        CursorVerb verb = (CursorVerb)reader.Byte();
        CursorKey key = CursorRecordCodec.ReadKey(ref reader);
        Offset position = verb == CursorVerb.Place ? new Offset(reader.Number()) : default;
        request = new CursorRpcRequest(verb, key, position);
        return isKnown && reader.IsAtEnd && verb is >= CursorVerb.Next and <= CursorVerb.Position;
    }
}
