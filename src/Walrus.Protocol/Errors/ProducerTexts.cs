using System.Globalization;

namespace Walrus.Protocol;

/// <summary>The stable error messages of PRODUCE and PRODUCER. Clients parse the numbers in them.</summary>
internal static class ProducerTexts
{
    /// <summary>The error for a PRODUCE request with missing arguments.</summary>
    public const string ProduceRequiresAll = "PRODUCE requires a partition, a producer, an epoch, a sequence, lengths and a payload";

    /// <summary>A PRODUCE argument is not a number in its valid range.</summary>
    public const string ProduceRequiresNumbers = "PRODUCE requires a numeric partition, producer, epoch and sequence";

    /// <summary>The length list is malformed, too long, does not sum to the payload size, or splits a UTF-8 character.</summary>
    public const string ProduceInvalidLengths = "PRODUCE requires lengths that make up the payload";

    /// <summary>
    /// The partition is at its producer limit and stored nothing. Only version 0.1 returns this; later versions evict the producer that has
    /// been idle longest.
    /// </summary>
    public const string TooManyProducers = "too many producers";

    /// <summary>
    /// The partition has no state for this producer, and the batch is not its first. This request stored nothing, but an earlier attempt
    /// may have.
    /// </summary>
    public const string UnknownProducer = "the partition does not know this producer";

    private const string OutOfOrderStart = "out of order: expected ";
    private const string FencedStart = "fenced by epoch ";
    private const string UnavailableStart = "unavailable";

    /// <summary>
    /// The batch's sequence number is not the <paramref name="expected"/> one, and the batch is not a retry of a recent batch. Nothing was
    /// stored.
    /// </summary>
    public static string OutOfOrder(int expected) => OutOfOrderStart + expected.ToString(CultureInfo.InvariantCulture);

    /// <summary>The producer's id is used in a newer epoch. Nothing was stored.</summary>
    public static string Fenced(int epoch) => FencedStart + epoch.ToString(CultureInfo.InvariantCulture);

    /// <summary>Parses the expected sequence number from an <see cref="OutOfOrder"/> error.</summary>
    public static bool TryReadOutOfOrder(string error, out int expected) => TryRead(error, OutOfOrderStart, out expected);

    /// <summary>Parses the epoch from a <see cref="Fenced"/> error.</summary>
    public static bool TryReadFenced(string error, out int epoch) => TryRead(error, FencedStart, out epoch);

    /// <summary>Whether the error is the <see cref="UnknownProducer"/> error.</summary>
    public static bool IsUnknownProducer(string error)
    {
        ArgumentNullException.ThrowIfNull(error);
        return ErrorTexts.IsOutcomeUnknown(error) && error.EndsWith(UnknownProducer, StringComparison.Ordinal);
    }

    /// <summary>Whether the error has the prefix of <see cref="ErrorTexts.Unavailable"/>.</summary>
    public static bool IsUnavailable(string error)
    {
        ArgumentNullException.ThrowIfNull(error);
        return error.StartsWith(UnavailableStart, StringComparison.Ordinal);
    }

    private static bool TryRead(string error, string start, out int number)
    {
        ArgumentNullException.ThrowIfNull(error);
        number = 0;
        return error.StartsWith(start, StringComparison.Ordinal)
            && int.TryParse(error.AsSpan(start.Length), NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }
}
