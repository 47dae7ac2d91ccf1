using System.Buffers;
using System.Buffers.Binary;

namespace Walrus.Kafka.Tests.Layouts;

/// <summary>Writes random messages by their layout, and reads messages by it. Knows nothing of the product's codec.</summary>
internal sealed class LayoutBytes(int version, bool isFlexible)
{
    /// <summary>A message with random values; tagged fields are there or not.</summary>
    public byte[] Random(Field[] fields, Random random)
    {
        ArrayBufferWriter<byte> into = new();
        WriteStruct(fields, random, into);
        return into.WrittenSpan.ToArray();
    }

    /// <summary>Reads a message; what is left of the bytes.</summary>
    public int Skip(Field[] fields, ReadOnlySpan<byte> bytes)
    {
        int at = 0;
        SkipStruct(fields, bytes, ref at);
        return bytes.Length - at;
    }

    private void WriteStruct(Field[] fields, Random random, ArrayBufferWriter<byte> into)
    {
        foreach (Field field in fields.Where(field => field.Tag is null && field.IsIn(version)))
        {
            Write(field, random, into);
        }

        if (!isFlexible)
        {
            return;
        }

        (int Tag, byte[] Bytes)[] tagged =
        [
            .. fields.Where(field => field.Tag is not null && field.IsIn(version) && random.Next(2) == 0)
            .Select(field => (field.Tag!.Value, Tagged(field, random))),
            .. random.Next(4) == 0 ? [(90, new byte[random.Next(9)])] : Array.Empty<(int, byte[])>(),
        ];
        Varint(tagged.Length, into);
        foreach ((int tag, byte[] bytes) in tagged)
        {
            Varint(tag, into);
            Varint(bytes.Length, into);
            into.Write(bytes);
        }
    }

    private byte[] Tagged(Field field, Random random)
    {
        ArrayBufferWriter<byte> into = new();
        Write(field, random, into);
        return into.WrittenSpan.ToArray();
    }

    private void Write(Field field, Random random, ArrayBufferWriter<byte> into)
    {
        bool isNull = version >= field.NullableFrom && random.Next(4) == 0;
        if (field.IsArray)
        {
            int count = isNull ? -1 : random.Next(4);
            Length(count, isFlexible, wide: true, into);
            for (int i = 0; i < count; i++)
            {
                One(field with { NullableFrom = int.MaxValue }, random, into);
            }

            return;
        }

        if (field.Type is null && field.NullableFrom != int.MaxValue)
        {
            into.Write([isNull ? (byte)0xFF : (byte)1]);
            if (isNull)
            {
                return;
            }
        }

        One(field, random, into, isNull);
    }

    private void One(Field field, Random random, ArrayBufferWriter<byte> into, bool isNull = false)
    {
        switch (field.Type)
        {
            case null:
                WriteStruct(field.Items, random, into);
                break;
            case "str" or "bytes" or "records":
                int length = isNull ? -1 : random.Next(7);
                Length(length, isFlexible, wide: field.Type != "str", into);
                into.Write(Enumerable.Repeat((byte)'x', Math.Max(length, 0)).ToArray());
                break;
            default:
                byte[] value = new byte[SizeOf(field.Type)];
                random.NextBytes(value);
                into.Write(value);
                break;
        }
    }

    private void SkipStruct(Field[] fields, ReadOnlySpan<byte> bytes, ref int at)
    {
        foreach (Field field in fields.Where(field => field.Tag is null && field.IsIn(version)))
        {
            Skip(field, bytes, ref at);
        }

        for (int left = isFlexible ? Varint(bytes, ref at) : 0; left > 0; left--)
        {
            int tag = Varint(bytes, ref at);
            int end = Varint(bytes, ref at) + at;
            Skip(fields.Single(field => field.Tag == tag && field.IsIn(version)), bytes, ref at);
            at.ShouldBe(end, $"the size of tagged field {tag}");
        }
    }

    private void Skip(Field field, ReadOnlySpan<byte> bytes, ref int at)
    {
        int count = field.IsArray ? Length(bytes, isFlexible, wide: true, ref at)
            : field.Type is null && field.NullableFrom != int.MaxValue ? (sbyte)bytes[at++]
            : 1;
        count.ShouldBeGreaterThanOrEqualTo(version >= field.NullableFrom ? -1 : 0, field.Name);
        for (int i = 0; i < count; i++)
        {
            switch (field.Type)
            {
                case null:
                    SkipStruct(field.Items, bytes, ref at);
                    break;
                case "str" or "bytes" or "records":
                    int length = Length(bytes, isFlexible, wide: field.Type != "str", ref at);
                    length.ShouldBeGreaterThanOrEqualTo(version >= field.NullableFrom && !field.IsArray ? -1 : 0, field.Name);
                    at += Math.Max(length, 0);
                    break;
                default:
                    at += SizeOf(field.Type);
                    break;
            }
        }
    }

    private static int SizeOf(string type) => type switch
    {
        "bool" or "i8" => 1,
        "i16" or "u16" => 2,
        "i32" => 4,
        "i64" or "f64" => 8,
        "uuid" => 16,
        _ => throw new InvalidOperationException($"No such type: {type}"),
    };

    private static void Length(int length, bool isFlexible, bool wide, ArrayBufferWriter<byte> into)
    {
        if (isFlexible)
        {
            Varint(length + 1, into);
            return;
        }

        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, length);
        into.Write(bytes.AsSpan(wide ? 0 : sizeof(short)));
    }

    private static int Length(ReadOnlySpan<byte> bytes, bool isFlexible, bool wide, ref int at)
    {
        if (isFlexible)
        {
            return Varint(bytes, ref at) - 1;
        }

        int start = at;
        at += wide ? sizeof(int) : sizeof(short);
        return wide ? BinaryPrimitives.ReadInt32BigEndian(bytes[start..]) : BinaryPrimitives.ReadInt16BigEndian(bytes[start..]);
    }

    private static void Varint(int value, ArrayBufferWriter<byte> into)
    {
        for (uint rest = (uint)value; ; rest >>= 7)
        {
            into.Write([(byte)(rest < 0x80 ? rest : rest | 0x80)]);
            if (rest < 0x80)
            {
                return;
            }
        }
    }

    private static int Varint(ReadOnlySpan<byte> bytes, ref int at)
    {
        int value = 0;
        for (int shift = 0; ; shift += 7)
        {
            byte next = bytes[at++];
            value |= (next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }
    }
}
