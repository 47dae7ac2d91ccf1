using System.Globalization;
using Walrus.Cluster.Queues;

namespace Walrus.Broker.Services;

/// <summary>How a letter group stores that a letter must return to its queue (docs/internals/formats/cursors.md).</summary>
internal static class RetryClaims
{
    private const int Unchanged = 1;

    /// <summary>A backup omits the reason, but must not turn an edit into a retry of the old value.</summary>
    private const int Edited = 2;

    public static FailedDelivery Of(Offset letter) => new(letter, Unchanged, FailureKind.Rejected);

    /// <summary>The edited record is in the queue's topic, hidden from every queue.</summary>
    public static FailedDelivery Of(Offset letter, int partition, Offset edit) =>
        new(letter, Edited, FailureKind.Rejected) { Reason = string.Create(CultureInfo.InvariantCulture, $"{partition}:{edit.Value}") };

    public static bool IsEdited(FailedDelivery claim) => claim.Count == Edited;

    public static (int Partition, Offset Offset)? FindEdit(FailedDelivery claim) =>
        claim.Reason?.Split(':') is [var first, var second]
        && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out int partition)
        && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out long offset)
            ? (partition, new Offset(offset))
            : null;
}
