namespace Walrus.Storage.Format;

/// <summary>
/// A journal record that sets one of the store's key-value pairs: u8 name length, ASCII name, i32 value length, value bytes. An empty value
/// deletes the pair.
/// </summary>
internal readonly record struct ValueSetBody(ValueName Name, ReadOnlyMemory<byte> Value) : IRecordBody<ValueSetBody>
{
    public int Bytes => sizeof(byte) + Name.Value.Length + sizeof(int) + Value.Length;

    public bool Equals(ValueSetBody other) => Name == other.Name && Value.Span.SequenceEqual(other.Value.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Value.Length);

    /// <inheritdoc/>
    public static ValueSetBody Read(ref SpanReader reader)
    {
        ValueName name = reader.ValueName();
        int length = reader.Int32();
        return new ValueSetBody(name, reader.Bytes(reader.Checked(length, length <= LogEngine.ValueBytesMax)).ToArray());
    }

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.Name(Name.Value);
        writer.Int32(Value.Length);
        writer.Bytes(Value.Span);
    }
}
