using System.Buffers.Binary;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace Walrus.Schemas;

/// <summary>The wire types of Protobuf.</summary>
internal enum WireType
{
    Varint = 0,
    Fixed64 = 1,
    Bytes = 2,
    StartGroup = 3,
    EndGroup = 4,
    Fixed32 = 5,
}

/// <summary>
/// One encoded value of the field <paramref name="Number"/>. A varint or fixed-width value is in <paramref name="Bits"/>, and any other
/// value in <paramref name="Bytes"/>.
/// </summary>
internal readonly record struct WireValue(int Number, WireType Wire, ulong Bits, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>Decodes the value as an integer or enum of the given field type.</summary>
    public Int128 ToInteger(FieldType type) => type switch
    {
        FieldType.TypeUint64 or FieldType.TypeFixed64 => Bits,
        FieldType.TypeUint32 or FieldType.TypeFixed32 => (uint)Bits,
        FieldType.TypeSint32 or FieldType.TypeSint64 => PayloadReader.Unzigzag(Bits),
        FieldType.TypeInt64 or FieldType.TypeSfixed64 => (long)Bits,
        _ => (int)Bits,
    };

    public double ToReal() =>
        Wire == WireType.Fixed32 ? BitConverter.UInt32BitsToSingle((uint)Bits) : BitConverter.UInt64BitsToDouble(Bits);
}

/// <summary>Splits an encoded message into its values.</summary>
internal sealed class ProtobufWire
{
    private readonly SchemaBudget _budget = new();

    /// <summary>Returns a message's values by field number, in the order of first occurrence.</summary>
    public ILookup<int, WireValue> Read(ReadOnlyMemory<byte> message)
    {
        List<WireValue> values = [];
        for (PayloadReader from = new(message); !from.Rest.IsEmpty;)
        {
            values.Add(ReadTagged(from));
        }

        return values.ToLookup(static value => value.Number);
    }

    /// <summary>
    /// Returns a field's values with packed repeated values expanded. Throws if a value does not have the wire type of
    /// <paramref name="type"/>.
    /// </summary>
    public List<WireValue> Unpack(IEnumerable<WireValue> values, FieldType type)
    {
        WireType expected = type switch
        {
            FieldType.TypeDouble or FieldType.TypeFixed64 or FieldType.TypeSfixed64 => WireType.Fixed64,
            FieldType.TypeFloat or FieldType.TypeFixed32 or FieldType.TypeSfixed32 => WireType.Fixed32,
            FieldType.TypeString or FieldType.TypeBytes or FieldType.TypeMessage or FieldType.TypeGroup => WireType.Bytes,
            _ => WireType.Varint,
        };
        List<WireValue> unpacked = [];
        foreach (WireValue value in values)
        {
            if (value.Wire == expected || (value.Wire == WireType.StartGroup && type is FieldType.TypeMessage or FieldType.TypeGroup))
            {
                unpacked.Add(value);
                continue;
            }

            SchemaException.Require(value.Wire == WireType.Bytes,
                $"field {value.Number} has a wire type that does not match its type in the schema");
            for (PayloadReader from = new(value.Bytes); !from.Rest.IsEmpty;)
            {
                unpacked.Add(ReadValue(from, value.Number, expected));
            }
        }

        return unpacked;
    }

    private WireValue ReadTagged(PayloadReader from) => from.Varint() is >= 8 and <= uint.MaxValue and var tag
        ? ReadValue(from, (int)(tag >> 3), (WireType)(tag & 7))
        : throw new SchemaException("a field number is out of range");

    private WireValue ReadValue(PayloadReader from, int number, WireType wire)
    {
        _budget.Spend();
        return wire switch
        {
            WireType.Varint => new(number, wire, from.Varint(), default),
            WireType.Fixed64 => new(number, wire, BinaryPrimitives.ReadUInt64LittleEndian(from.Take(sizeof(ulong)).Span), default),
            WireType.Fixed32 => new(number, wire, BinaryPrimitives.ReadUInt32LittleEndian(from.Take(sizeof(uint)).Span), default),
            WireType.Bytes => new(number, wire, 0, from.Take((long)from.Varint())),
            WireType.StartGroup => new(number, wire, 0, _budget.Descend(() => ReadGroup(from))),
            WireType.EndGroup => new(number, wire, 0, default),
            _ => throw new SchemaException($"field {number} has the unknown wire type {(int)wire}"),
        };
    }

    private ReadOnlyMemory<byte> ReadGroup(PayloadReader from)
    {
        ReadOnlyMemory<byte> start = from.Rest;
        int length = 0;
        while (ReadTagged(from).Wire != WireType.EndGroup)
        {
            length = start.Length - from.Rest.Length;
        }

        return start[..length];
    }
}
