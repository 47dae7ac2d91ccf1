namespace Walrus.Storage.Format;

/// <summary>
/// A journal record that stores when a partition's entries were appended, for time-based retention. It applies to all entries up to the
/// next such record, with a precision of <see cref="StoredTimeStep"/>. Layout: i64 first offset, i64 append time, i64 current
/// retention clock, i64 current wall clock.
/// </summary>
/// <param name="From">The first offset.</param>
/// <param name="Time">
/// The append time on the store's retention clock. For entries copied from another replica, it is backdated by their age there.
/// </param>
/// <param name="At">The retention clock and the wall clock when this record was written.</param>
internal readonly record struct AppendTimeBody(Offset From, long Time, StoreInstant At) : IRecordBody<AppendTimeBody>
{
    /// <summary>The precision with which the store records when entries were appended, for time-based retention.</summary>
    public static readonly TimeSpan StoredTimeStep = TimeSpan.FromSeconds(1);

    public const int FixedBytes = 4 * sizeof(long);

    public int Bytes => FixedBytes;

    /// <inheritdoc/>
    public static AppendTimeBody Read(ref SpanReader reader) => new(reader.Offset(), reader.Int64(), StoreInstant.Read(ref reader));

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.Int64(From.Value);
        writer.Int64(Time);
        At.Write(ref writer);
    }
}

/// <summary>
/// Simultaneous readings of the store's retention clock (arbitrary origin) and the wall clock (Unix time), in milliseconds.
/// </summary>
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
/// When the entries from offset <paramref name="From"/> up to the next range were appended, according to the store's retention clock.
/// </summary>
internal readonly record struct AppendTimeRange(Offset From, long Begin, long Last) : IRecordBody<AppendTimeRange>
{
    /// <summary>
    /// The encoded size: three 64-bit integers for the range's first offset and its earliest and latest recorded append times.
    /// </summary>
    public const int FixedBytes = 3 * sizeof(long);

    public int Bytes => FixedBytes;

    /// <summary>An upper bound for the append times of the entries in this range.</summary>
    public long End => Last + (long)AppendTimeBody.StoredTimeStep.TotalMilliseconds;

    public static AppendTimeRange Read(ref SpanReader reader) => new(reader.Offset(), reader.Int64(), reader.Int64());

    public void Write(ref SpanWriter writer)
    {
        writer.Int64(From.Value);
        writer.Int64(Begin);
        writer.Int64(Last);
    }
}
