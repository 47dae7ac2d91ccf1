using System.Text;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Applies a <see cref="DeadLetterFilter"/>. No I/O.</summary>
internal sealed class LetterSelection(DeadLetterFilter? filter)
{
    private const int LettersMax = 1_000;
    private const int HeadersMax = 16;

    private readonly SortedSet<(int Partition, long Offset)>? _named =
        filter?.Letters is { } letters ? new(letters.Select(static id => (id.Partition, id.Offset))) : null;

    private readonly byte[]? _key = filter?.Key is { } key ? Encoding.UTF8.GetBytes(key) : null;

    public bool IsAll => filter is null || filter == new DeadLetterFilter();

    public bool IsOneLetter => _named is { Count: 1 };

    /// <summary>Why the filter is invalid, or null. An empty text is rejected, because it would select every letter.</summary>
    public string? Problem => filter switch
    {
        { Letters.Count: 0 or > LettersMax } => $"name 1 to {LettersMax} letters",
        { Headers.Count: 0 or > HeadersMax } => $"name 1 to {HeadersMax} headers",
        { Reason: { } reason } when string.IsNullOrWhiteSpace(reason) => "the reason is empty: give a text, or omit it",
        _ when filter?.FromTime >= filter?.ToTime => "the end of the time range must be after its start",
        _ => null,
    };

    /// <summary>Returns the first offset at or after <paramref name="at"/> that can match, or null.</summary>
    public Offset? SkipFrom(int partition, Offset at)
    {
        if (_named is null)
        {
            return at;
        }

        SortedSet<(int, long Offset)> rest = _named.GetViewBetween((partition, at.Value), (partition, long.MaxValue));
        return rest.Count == 0 ? null : new Offset(rest.Min.Offset);
    }

    public bool Matches(int partition, OpenLetter letter)
    {
        if (filter is null)
        {
            return true;
        }

        long time = letter.Record.Timestamp.UnixMilliseconds;
        if (time < filter.FromTime || time >= filter.ToTime || _named?.Contains((partition, letter.Offset.Value)) == false)
        {
            return false;
        }

        if (_key is not null && !(letter.Parsed.Copy?.Key is { } key && key.Span.SequenceEqual(_key)))
        {
            return false;
        }

        if (filter.Headers?.All(header => HasHeader(letter.Parsed.Copy, header)) == false)
        {
            return false;
        }

        if (filter.Pattern is not null && LetterReasons.PatternOf(letter.Parsed.Reason) != filter.Pattern)
        {
            return false;
        }

        return filter.Reason is not { } text
            || letter.Parsed.Reason.Contains(text, StringComparison.OrdinalIgnoreCase)
            || LetterReasons.PatternOf(letter.Parsed.Reason).Contains(text, StringComparison.OrdinalIgnoreCase);
    }

    private static bool HasHeader(Entry? record, KeyValuePair<string, string> wanted) =>
        record?.Headers.LastOrDefault(header => header.Name == wanted.Key).Value is { } value
        && Encoding.UTF8.GetString(value.Span) == wanted.Value;
}
