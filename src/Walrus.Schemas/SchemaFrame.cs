using System.Buffers.Binary;

namespace Walrus.Schemas;

/// <summary>A key or value that a schema registry serializer wrote.</summary>
/// <param name="Id">The schema's ID, or 0 if <paramref name="Guid"/> identifies it.</param>
/// <param name="Guid">The schema's GUID, or empty.</param>
/// <param name="Payload">The encoded value. For Protobuf, it begins with the message indexes.</param>
public readonly record struct SchemaFrame(int Id, Guid Guid, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The header that can identify the schema of a key.</summary>
    public const string KeyHeader = "__key_schema_id";

    /// <summary>The header that can identify the schema of a value.</summary>
    public const string ValueHeader = "__value_schema_id";

    private const int IdBytes = 1 + sizeof(int);
    private const int GuidBytes = 1 + 16;

    /// <summary>Finds the schema in <paramref name="header"/>, or else in a prefix of the bytes. Returns null if neither has one.</summary>
    public static SchemaFrame? Find(ReadOnlyMemory<byte> bytes, ReadOnlyMemory<byte>? header) =>
        header is { } named && Find(named) is { } frame
            ? frame with { Payload = frame.Payload.IsEmpty ? bytes : (byte[])[.. frame.Payload.Span, .. bytes.Span] }
            : bytes.Span is [0, ..] ? Find(bytes) : null;

    private static SchemaFrame? Find(ReadOnlyMemory<byte> bytes) => bytes.Span switch
    {
        [0, ..] when bytes.Length >= IdBytes && BinaryPrimitives.ReadInt32BigEndian(bytes.Span[1..]) is > 0 and var id =>
            new SchemaFrame(id, Guid.Empty, bytes[IdBytes..]),
        [1, ..] when bytes.Length >= GuidBytes =>
            new SchemaFrame(0, new Guid(bytes.Span[1..GuidBytes], bigEndian: true), bytes[GuidBytes..]),
        _ => null,
    };
}
