using System.Text.RegularExpressions;

namespace Walrus.Kafka;

/// <summary>
/// Compiles the regular expressions that clients send. As with Kafka's RE2/J, a pattern must match the whole name, and matching never
/// backtracks.
/// </summary>
public static class KafkaRegex
{
    /// <summary>The maximum length of a pattern.</summary>
    public const int LengthMax = 4_096;

    private const RegexOptions Options = RegexOptions.NonBacktracking | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>Compiles a pattern. Returns null and sets <paramref name="error"/> if the pattern is invalid or unsupported.</summary>
    public static Regex? TryCompile(string pattern, out string? error)
    {
        error = pattern.Length > LengthMax ? $"the pattern is longer than {LengthMax} characters"
            : pattern.Contains("[:", StringComparison.Ordinal) && pattern.Contains(":]", StringComparison.Ordinal)
                ? "POSIX classes such as [:digit:] are not supported; use ranges such as 0-9"
            : null;
        if (error is not null)
        {
            return null;
        }

        try
        {
            // Validate the pattern on its own first. Otherwise unbalanced parentheses, as in "a)|(b", could escape the anchors added below.
            _ = new Regex(pattern, RegexOptions.ExplicitCapture, Regex.InfiniteMatchTimeout);
            return new Regex($@"\A(?:{pattern})\z", Options, Regex.InfiniteMatchTimeout);
        }
        catch (Exception invalid) when (invalid is ArgumentException or NotSupportedException)
        {
            error = invalid.Message;
            return null;
        }
    }
}
