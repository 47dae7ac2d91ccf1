using System.Text;
using System.Text.RegularExpressions;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Applies a <see cref="DeadLetterFilter"/>. No I/O.</summary>
internal sealed partial class LetterSelection(DeadLetterFilter? filter)
{
    private const int LettersMax = 1_000;
    private const int ReasonCharsMax = 1_000;
    private const int PatternCharsMax = 200;

    private readonly SortedSet<(int Partition, long Offset)>? _named =
        filter?.Letters is { } letters ? new(letters.Select(static id => (id.Partition, id.Offset))) : null;

    private readonly byte[]? _key = filter?.Key is { } key ? Encoding.UTF8.GetBytes(key) : null;

    public bool IsAll => filter is null || filter == new DeadLetterFilter();

    public bool IsOneLetter => _named is { Count: 1 };

    /// <summary>Why the filter is invalid, or null. An empty text is rejected, because it would select every letter.</summary>
    public string? Problem => filter switch
    {
        { Letters.Count: 0 or > LettersMax } => $"name 1 to {LettersMax} letters",
        { Reason: { } reason } when string.IsNullOrWhiteSpace(reason) => "the reason is empty: give a text, or omit it",
        _ when filter?.FromTime >= filter?.ToTime => "the end of the time range must be after its start",
        _ => null,
    };

    /// <summary>Anyone who may write to the dead-letter topic chooses the length of a reason.</summary>
    public static string ReasonOf(ParsedLetter letter) => Truncate(letter.Reason, ReasonCharsMax);

    /// <summary>Replaces numbers and IDs, so that the letters of one cause form one group.</summary>
    public static string PatternOf(ParsedLetter letter)
    {
        string pattern = Word().Replace(ReasonOf(letter), static word => word.ValueSpan.ContainsAnyInRange('0', '9') ? "#" : word.Value);
        return Truncate(Gap().Replace(pattern, " "), PatternCharsMax).Trim(); // An operator must be able to type it.
    }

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

        if (filter.Pattern is not null && PatternOf(letter.Parsed) != filter.Pattern)
        {
            return false;
        }

        return filter.Reason is not { } text
            || letter.Parsed.Reason.Contains(text, StringComparison.OrdinalIgnoreCase)
            || PatternOf(letter.Parsed).Contains(text, StringComparison.OrdinalIgnoreCase);
    }

    private static string Truncate(string text, int charsMax) =>
        text.Length <= charsMax ? text : text[..(char.IsHighSurrogate(text[charsMax - 1]) ? charsMax - 1 : charsMax)];

    [GeneratedRegex(@"[\w-]+", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex Word();

    [GeneratedRegex(@"[\s\p{Cc}\u202D\u202E]+", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex Gap();
}
