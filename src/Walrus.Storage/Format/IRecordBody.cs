namespace Walrus.Storage.Format;

/// <summary>The serializable payload of a journal record that changes metadata, or of an item in a metadata checkpoint.</summary>
internal interface IRecordBody<TSelf>
    where TSelf : struct, IRecordBody<TSelf>
{
    /// <summary>The encoded size.</summary>
    int Bytes { get; }

    /// <summary>Parses the record body. If a field is invalid, marks <paramref name="reader"/> as failed instead of throwing.</summary>
    static abstract TSelf Read(ref SpanReader reader);

    void Write(ref SpanWriter writer);
}

/// <summary>Serialization helpers for complete record bodies.</summary>
internal static class RecordBodies
{
    extension<TBody>(TBody body)
        where TBody : struct, IRecordBody<TBody>
    {
        /// <summary>Parses a body. Returns false if it is invalid or has trailing bytes.</summary>
        public static bool TryRead(ReadOnlySpan<byte> from, out TBody read)
        {
            SpanReader reader = new(from);
            read = TBody.Read(ref reader);
            return reader.IsComplete;
        }

        /// <summary>Writes the body to the start of <paramref name="into"/>.</summary>
        public void Write(Span<byte> into)
        {
            SpanWriter writer = new(into);
            body.Write(ref writer);
        }
    }
}
