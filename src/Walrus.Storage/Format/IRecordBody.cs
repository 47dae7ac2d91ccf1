namespace Walrus.Storage.Format;

/// <summary>The body of a control record. Its fields are read and written where a reader or writer stands, because a checkpoint holds them, too.</summary>
internal interface IRecordBody<TSelf>
    where TSelf : struct, IRecordBody<TSelf>
{
    /// <summary>Bytes of the body.</summary>
    int Bytes { get; }

    /// <summary>Reads the fields; fails the reader on impossible values.</summary>
    static abstract TSelf Read(ref SpanReader reader);

    /// <summary>Writes <see cref="Bytes"/> bytes.</summary>
    void Write(ref SpanWriter writer);
}

/// <summary>Reads and writes a body that is all of its record.</summary>
internal static class RecordBodies
{
    extension<TBody>(TBody body)
        where TBody : struct, IRecordBody<TBody>
    {
        /// <summary>Reads a body that must be all of <paramref name="from"/>. Total.</summary>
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
