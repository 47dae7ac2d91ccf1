namespace Walrus.Storage.Format;

/// <summary>A durable value was set: u8 length and ASCII of its name, i32 length and bytes of the value; none when it was removed.</summary>
/// <param name="Name">Which value.</param>
/// <param name="Value">0 to <see cref="Limits.ValueBytesMax"/> bytes; empty means that there is no such value any more.</param>
internal readonly record struct ValueSetBody(ValueName Name, ReadOnlyMemory<byte> Value) : IRecordBody<ValueSetBody>
{
    /// <summary>Bytes of the body.</summary>
    public int Bytes => sizeof(byte) + Name.Value.Length + sizeof(int) + Value.Length;

    /// <summary>Same name, same bytes.</summary>
    public bool Equals(ValueSetBody other) => Name == other.Name && Value.Span.SequenceEqual(other.Value.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Value.Length);

    /// <inheritdoc/>
    public static ValueSetBody Read(ref SpanReader reader)
    {
        ValueName name = reader.ValueName();
        int length = reader.Int32();
        return new ValueSetBody(name, reader.Bytes(reader.Checked(length, length <= Limits.ValueBytesMax)).ToArray());
    }

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.Name(Name.Value);
        writer.Int32(Value.Length);
        writer.Bytes(Value.Span);
    }
}
