using System.Text;

namespace Walrus.Schemas;

/// <summary>Encodes one Protobuf message. A null value writes nothing.</summary>
internal sealed class ProtobufWriter
{
    private readonly List<byte> _bytes = [];

    /// <summary>Encodes option values. Repeated scalars are not packed: every Protobuf parser accepts both encodings.</summary>
    public static ProtobufWriter Encode(IEnumerable<OptionValue> values)
    {
        ProtobufWriter into = new();
        foreach ((ProtoField field, WireValue scalar, IReadOnlyList<OptionValue> members, _) in values)
        {
            _ = field switch
            {
                { Message: null } => into.Scalar(scalar),
                { Extendee.IsMessageSet: true } => into.Group(1, new ProtobufWriter().Integer(2, field.Number).Message(3, Encode(members))),
                { IsDelimited: true } => into.Group(field.Number, Encode(members)),
                _ => into.Message(field.Number, Encode(members)),
            };
        }

        return into;
    }

    public byte[] ToArray() => [.. _bytes];

    public ProtobufWriter Integer(int number, long? value) => value is null ? this : Tag(number, WireType.Varint).Varint((ulong)value);

    /// <summary>Writes a bool only if it is true.</summary>
    public ProtobufWriter Flag(int number, bool value) => value ? Integer(number, 1) : this;

    public ProtobufWriter Bytes(int number, IReadOnlyCollection<byte>? value) =>
        value is null ? this : Tag(number, WireType.Bytes).Varint((ulong)value.Count).Append(value);

    public ProtobufWriter Text(int number, string? value) => value is null ? this : Bytes(number, Encoding.UTF8.GetBytes(value));

    public ProtobufWriter Message(int number, ProtobufWriter? value) => Bytes(number, value?._bytes);

    public ProtobufWriter Integers(int number, IEnumerable<int> values) => values.Aggregate(this, (into, one) => into.Integer(number, one));

    public ProtobufWriter Texts(int number, IEnumerable<string> values) => values.Aggregate(this, (into, one) => into.Text(number, one));

    public ProtobufWriter Messages(int number, IEnumerable<ProtobufWriter> values) =>
        values.Aggregate(this, (into, one) => into.Message(number, one));

    public ProtobufWriter Scalar(WireValue value) => value.Wire switch
    {
        WireType.Varint => Integer(value.Number, (long)value.Bits),
        WireType.Fixed32 => Tag(value.Number, value.Wire).Fixed(value.Bits, sizeof(uint)),
        WireType.Fixed64 => Tag(value.Number, value.Wire).Fixed(value.Bits, sizeof(ulong)),
        _ => Bytes(value.Number, value.Bytes.ToArray()),
    };

    /// <summary>Writes numeric values as one packed field.</summary>
    public ProtobufWriter Packed(int number, IEnumerable<WireValue> values) => Message(number, values.Aggregate(
        new ProtobufWriter(),
        static (into, one) => one.Wire == WireType.Varint
            ? into.Varint(one.Bits)
            : into.Fixed(one.Bits, one.Wire == WireType.Fixed32 ? sizeof(uint) : sizeof(ulong))));

    public ProtobufWriter Group(int number, ProtobufWriter value) =>
        Tag(number, WireType.StartGroup).Append(value._bytes).Tag(number, WireType.EndGroup);

    private ProtobufWriter Tag(int number, WireType wire) => Varint(((ulong)number << 3) | (uint)wire);

    private ProtobufWriter Fixed(ulong bits, int size) => Append(Enumerable.Range(0, size).Select(index => (byte)(bits >> (8 * index))));

    private ProtobufWriter Varint(ulong value)
    {
        _bytes.AddVarint(value);
        return this;
    }

    private ProtobufWriter Append(IEnumerable<byte> bytes)
    {
        _bytes.AddRange(bytes);
        return this;
    }
}
