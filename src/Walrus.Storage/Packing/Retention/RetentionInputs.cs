namespace Walrus.Storage.Packing.Retention;

/// <summary>The inputs to a partition's retention decision.</summary>
internal readonly record struct RetentionInputs(Offset Start, Offset DurableEnd)
{
    /// <summary>The first unexpired offset, or null if there is no age limit.</summary>
    public Offset? FirstYoung { get; init; }

    /// <summary>The log start offset that satisfies the retention size limit, or null if there is no size limit.</summary>
    public Offset? FirstWithinBytes { get; init; }

    /// <summary>The slowest cursor's position, or null if consumption does not affect retention.</summary>
    public Offset? Consumed { get; init; }

    /// <summary>The log start offset that meets all limits, clamped between the current start and the durable end.</summary>
    public Offset NewStart => Offset.Max(Start, Offset.Min(Wanted, DurableEnd));

    private Offset Wanted => Offset.Max(FirstYoung ?? Start, Offset.Max(FirstWithinBytes ?? Start, Consumed ?? Start));
}
