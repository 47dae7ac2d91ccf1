namespace Walrus.Storage.Format;

/// <summary>
/// When this store got a partition's entries: i64 from, i64 time, i64 now, i64 wall. The partition is in the record's frame. Entries from an offset on were
/// stored at that time, up to the next such record; those before another one comes, at most <see cref="Limits.StoredTimeStep"/> later.
/// </summary>
/// <param name="From">The first entry of which it speaks.</param>
/// <param name="Time">When it was stored, by the store's own clock; of a copy, when the original was.</param>
/// <param name="At">What the two clocks said when this was written.</param>
internal readonly record struct StoredBody(Offset From, long Time, StoreInstant At) : IRecordBody<StoredBody>
{
    /// <summary>Bytes of every such body.</summary>
    public const int FixedBytes = 4 * sizeof(long);

    /// <summary>Bytes of the body.</summary>
    public int Bytes => FixedBytes;

    /// <inheritdoc/>
    public static StoredBody Read(ref SpanReader reader) => new(reader.Offset(), reader.Int64(), StoreInstant.Read(ref reader));

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.Int64(From.Value);
        writer.Int64(Time);
        At.Write(ref writer);
    }
}

/// <summary>What two clocks said at one moment, in ms: the store's own, which only differences of mean anything, and the machine's.</summary>
/// <param name="Store">The store's.</param>
/// <param name="Wall">The machine's, since 1970-01-01 UTC.</param>
internal readonly record struct StoreInstant(long Store, long Wall) : IRecordBody<StoreInstant>
{
    public int Bytes => 2 * sizeof(long);

    public static StoreInstant Read(ref SpanReader reader) => new(reader.Int64(), reader.Int64());

    public void Write(ref SpanWriter writer)
    {
        writer.Int64(Store);
        writer.Int64(Wall);
    }
}

/// <summary>
/// Entries from an offset to the next span were stored between two times of the store's clock, and the <see cref="Limits.StoredTimeStep"/> behind the second.
/// </summary>
/// <param name="From">The first entry.</param>
/// <param name="Begin">Not before this.</param>
/// <param name="Last">When the last of them began to be stored.</param>
internal readonly record struct StoredSpan(Offset From, long Begin, long Last) : IRecordBody<StoredSpan>
{
    /// <summary>Bytes in a checkpoint: i64 first offset, i64 begin, i64 last.</summary>
    public const int FixedBytes = 3 * sizeof(long);

    public int Bytes => FixedBytes;

    /// <summary>All of them were there then.</summary>
    public long End => Last + (long)Limits.StoredTimeStep.TotalMilliseconds;

    public static StoredSpan Read(ref SpanReader reader) => new(reader.Offset(), reader.Int64(), reader.Int64());

    public void Write(ref SpanWriter writer)
    {
        writer.Int64(From.Value);
        writer.Int64(Begin);
        writer.Int64(Last);
    }
}
