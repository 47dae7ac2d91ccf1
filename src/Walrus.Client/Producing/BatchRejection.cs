using Walrus.Protocol;

namespace Walrus.Client.Producing;

/// <summary>Classifies the errors with which a broker rejects a batch. The native protocol does not name the invalid record.</summary>
internal static class BatchRejection
{
    /// <summary>How the storage engine's error for a batch that does not fit in a journal file ends.</summary>
    private const string OverStorageLimit = "Split it into smaller appends.";

    private static readonly string Invalid = BatchTexts.Invalid("");
    private static readonly string OverTopicLimit = BatchTexts.Invalid("the batch has ");

    /// <summary>Faults of a schedule topic, which the broker reports like those of a record.</summary>
    private static readonly string[] TopicFaults =
        [BatchTexts.Invalid("the schedule's target "), BatchTexts.Invalid("scheduled delivery needs ")];

    /// <summary>Whether the batch's records or their total size caused the error, so that other batches may be accepted.</summary>
    public static bool IsCausedByRecords(Exception? error)
    {
        if (error is not ServerErrorException rejection)
        {
            return false;
        }

        return IsTooLarge(rejection) || (StartsWith(rejection, Invalid) && !TopicFaults.Any(fault => StartsWith(rejection, fault)));
    }

    /// <summary>Whether the batch exceeds the topic's <c>max.message.bytes</c> or a size limit of the broker.</summary>
    public static bool IsTooLarge(Exception error) => error is ServerErrorException rejection
        && (rejection.Code == ServerErrorCode.InvalidFrameLength
            || StartsWith(rejection, OverTopicLimit)
            || rejection.Message.EndsWith(OverStorageLimit, StringComparison.Ordinal));

    private static bool StartsWith(Exception error, string text) => error.Message.StartsWith(text, StringComparison.Ordinal);
}
