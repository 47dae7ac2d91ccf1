using System.Text.RegularExpressions;

namespace Walrus.Kafka;

/// <summary>Compiles the patterns that clients send. Kafka matches whole names with RE2/J, so matching never backtracks.</summary>
public static class KafkaRegex
{
    /// <summary>The maximum length of a pattern.</summary>
    public const int LengthMax = 4_096;

    private const RegexOptions Options = RegexOptions.NonBacktracking | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>Returns null and the reason if the pattern is invalid or unsupported.</summary>
    public static Regex? TryCompile(string pattern, out string? error)
    {
        error = pattern.Length > LengthMax ? $"the pattern is longer than {LengthMax} characters"
            : pattern.Contains("[:", StringComparison.Ordinal) && pattern.Contains(":]", StringComparison.Ordinal)
                ? "POSIX classes such as [:digit:] are not supported; use ranges such as 0-9"
            : null;
        try
        {
            // Parsed alone first, so that unbalanced parentheses cannot escape the anchors.
            _ = error is null ? new Regex(pattern, RegexOptions.ExplicitCapture, Regex.InfiniteMatchTimeout) : null;
            return error is null ? new Regex($@"\A(?:{pattern})\z", Options, Regex.InfiniteMatchTimeout) : null;
        }
        catch (Exception invalid) when (invalid is ArgumentException or NotSupportedException)
        {
            error = invalid.Message;
            return null;
        }
    }
}
