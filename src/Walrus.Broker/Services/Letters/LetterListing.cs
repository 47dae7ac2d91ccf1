using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Collects the response to one LIST-DEAD-LETTERS request. No I/O; not thread-safe.</summary>
internal sealed class LetterListing(int lettersMax, bool hasWholeValue)
{
    public const int LettersMax = 1_000;

    /// <summary>The largest value that an operator can read and edit.</summary>
    public const int ValueBytesMax = 512 * 1024;

    private const int PatternsMax = 200;
    private const int PreviewBytes = 256;

    private readonly Dictionary<string, DeadLetterReason> _reasons = new(StringComparer.Ordinal);
    private readonly List<DeadLetterDocument> _letters = [];
    private DeadLetterReason? _others;

    public void Add(int partition, OpenLetter letter)
    {
        long time = letter.Record.Timestamp.UnixMilliseconds;
        string pattern = LetterReasons.PatternOf(letter.Parsed.Reason);
        if (_reasons.TryGetValue(pattern, out DeadLetterReason? known) || _reasons.Count < PatternsMax)
        {
            _reasons[pattern] = With(known, pattern, time);
        }
        else
        {
            _others = With(_others, pattern: null, time);
        }

        if (_letters.Count < lettersMax)
        {
            _letters.Add(Describe(partition, letter));
        }
    }

    public DeadLetterListDocument ToDocument(LetterScan scan)
    {
        List<DeadLetterReason> reasons = [.. _reasons.Values.OrderByDescending(static reason => reason.Count)];
        if (_others is not null)
        {
            reasons.Add(_others);
        }

        long total = reasons.Sum(static reason => reason.Count);
        return new DeadLetterListDocument(scan.Queue.Letters.Name.Value, total, reasons, _letters, scan.Ends, scan.Continuation);
    }

    private static DeadLetterReason With(DeadLetterReason? known, string? pattern, long time) => known is null
        ? new(pattern, 1, time, time)
        : new(pattern, known.Count + 1, Math.Min(known.FirstTime, time), Math.Max(known.LastTime, time));

    /// <summary>Copies the bytes, so that the listing does not keep whole reads in memory.</summary>
    private static ReadOnlyMemory<byte>? Prefix(ReadOnlyMemory<byte>? bytes, int bytesMax)
    {
        if (bytes is not { } some)
        {
            return null;
        }

        return some[..Math.Min(some.Length, bytesMax)].ToArray();
    }

    private DeadLetterDocument Describe(int partition, OpenLetter letter)
    {
        ParsedLetter parsed = letter.Parsed;
        ReadOnlyMemory<byte>? value = parsed.Copy?.ToRecord().Value;
        return new DeadLetterDocument(
            new DeadLetterId(partition, letter.Offset.Value),
            letter.Record.Timestamp.UnixMilliseconds,
            LetterReasons.Truncate(parsed.Reason),
            parsed.DeliveryCount,
            parsed.Partition,
            parsed.Offset?.Value)
        {
            HasCopy = parsed.Copy is not null,
            Key = Prefix(parsed.Copy?.Key, PreviewBytes),
            Value = Prefix(value, hasWholeValue ? ValueBytesMax : PreviewBytes),
            ValueBytes = value?.Length ?? 0,
            ErrorType = parsed.ErrorType is { } type ? LetterReasons.Truncate(type, PreviewBytes) : null,
            StackTrace = hasWholeValue && parsed.StackTrace is { } stack ? LetterReasons.Truncate(stack, GroupRequest.ErrorBytesMax) : null,
        };
    }
}
