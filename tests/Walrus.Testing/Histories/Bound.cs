namespace Walrus.Testing.Histories;

/// <summary>A bound on the time of an event, and the operation that proves it, if any.</summary>
internal readonly record struct Bound(long Time, Operation? By)
{
    /// <summary>No lower bound.</summary>
    public static Bound Earliest { get; } = new(long.MinValue, null);

    /// <summary>No upper bound.</summary>
    public static Bound Latest { get; } = new(Operation.Never, null);

    /// <summary>The start of an operation, as a lower bound.</summary>
    public static Bound After(Operation operation) => new(operation.Started, operation);

    /// <summary>The end of an operation, as an upper bound.</summary>
    public static Bound Before(Operation operation) => new(operation.Ended, operation);

    /// <summary>Returns the later bound, or this one if they are equal.</summary>
    public Bound Max(Bound other) => other.Time > Time ? other : this;

    /// <summary>Returns the earlier bound, or this one if they are equal.</summary>
    public Bound Min(Bound other) => other.Time < Time ? other : this;
}
