using System.Buffers.Binary;

namespace Walrus.Schemas;

/// <summary>A record key or value written by a schema registry serializer, split into its schema identifier and its payload.</summary>
/// <param name="Id">The schema's ID, or 0 if <paramref name="Guid"/> identifies it.</param>
/// <param name="Guid">The schema's GUID, or empty.</param>
/// <param name="Payload">The encoded value. For Protobuf, it begins with the indexes that select the message type.</param>
public readonly record struct SchemaFrame(int Id, Guid Guid, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The name of the record header that can carry the schema ID of the key.</summary>
    public const string KeyHeader = "__key_schema_id";

    /// <summary>The name of the record header that can carry the schema ID of the value.</summary>
    public const string ValueHeader = "__value_schema_id";

    private const int IdBytes = 1 + sizeof(int);
    private const int GuidBytes = 1 + 16;

    /// <summary>
    /// Reads the schema ID from the record header <paramref name="header"/>, or else from the prefix of <paramref name="bytes"/>. Returns
    /// null if neither contains an ID.
    /// </summary>
    public static SchemaFrame? Find(ReadOnlyMemory<byte> bytes, ReadOnlyMemory<byte>? header) =>
        header is { } named && Find(named) is { } frame
            ? frame with { Payload = frame.Payload.IsEmpty ? bytes : (byte[])[.. frame.Payload.Span, .. bytes.Span] }
            : bytes.Span is [0, ..] ? Find(bytes) : null;

    /// <summary>Returns the schema ID at the start of a key or value, or 0 if there is none.</summary>
    public static int IdOf(ReadOnlySpan<byte> bytes) =>
        bytes is [0, ..] && bytes.Length >= IdBytes ? Math.Max(0, BinaryPrimitives.ReadInt32BigEndian(bytes[1..])) : 0;

    /// <summary>Returns the key or value that consists of a schema ID and a payload.</summary>
    public static byte[] Write(int id, ReadOnlySpan<byte> payload)
    {
        byte[] bytes = [.. new byte[IdBytes], .. payload];
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(1), id);
        return bytes;
    }

    private static SchemaFrame? Find(ReadOnlyMemory<byte> bytes) => bytes.Span switch
    {
        var prefixed when IdOf(prefixed) is > 0 and var id => new SchemaFrame(id, Guid.Empty, bytes[IdBytes..]),
        [1, ..] when bytes.Length >= GuidBytes =>
            new SchemaFrame(0, new Guid(bytes.Span[1..GuidBytes], bigEndian: true), bytes[GuidBytes..]),
        _ => null,
    };
}
