using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Walrus.Broker.Telemetry;

/// <summary>
/// Escapes the control characters in each line of a text log. Lines contain names that clients chose, which could otherwise send commands
/// to the reader's terminal or imitate other lines.
/// </summary>
internal sealed class EscapingFormatter(Lazy<ConsoleFormatter> inner) : ConsoleFormatter(FormatName)
{
    public const string FormatName = "escaped";

    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        using StringWriter raw = new(CultureInfo.InvariantCulture);
        inner.Value.Write(logEntry, scopeProvider, raw);
        StringBuilder line = new();
        foreach (char character in raw.ToString().AsSpan().TrimEnd(Environment.NewLine))
        {
            if (char.IsControl(character) || IsSeparatorOrBidiControl(character))
            {
                line.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:X4}");
            }
            else
            {
                line.Append(character);
            }
        }

        textWriter.WriteLine(line.ToString());
    }

    private static bool IsSeparatorOrBidiControl(char character) =>
        character is (>= '\u2028' and <= '\u202E') or (>= '\u2066' and <= '\u2069');
}
