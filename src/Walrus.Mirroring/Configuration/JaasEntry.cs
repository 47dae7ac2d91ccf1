using System.Text;

namespace Walrus.Mirroring.Configuration;

/// <summary>The value of <c>sasl.jaas.config</c>: <c>MODULE FLAG NAME=VALUE ... ;</c>, with comments as in Java.</summary>
internal sealed record JaasEntry(string Module, Dictionary<string, string> Options)
{
    /// <summary>Returns null for text that is not one entry. Of two options with the same name, the last applies, as in Java.</summary>
    public static JaasEntry? Parse(string text)
    {
        var reader = new Reader(text);
        var entry = new JaasEntry(reader.ReadName(), new Dictionary<string, string>(StringComparer.Ordinal));
        if (reader.ReadName().ToUpperInvariant() is not ("REQUIRED" or "REQUISITE" or "SUFFICIENT" or "OPTIONAL"))
        {
            return null;
        }

        while (reader.ReadName() is [_, ..] name)
        {
            if (!reader.TrySkip('=') || reader.ReadValue() is not { } value)
            {
                return null;
            }

            entry.Options[name] = value;
        }

        // Without the semicolon, a comment may have swallowed the rest of a password that lacks quotes.
        var isComplete = reader.TrySkip(';') || !reader.HasSkippedComment;
        return isComplete && reader.IsAtEnd() ? entry : null;
    }

    /// <summary>Each method first skips white space and comments.</summary>
    private sealed class Reader(string text)
    {
        private int _position;

        public bool HasSkippedComment { get; private set; }

        private ReadOnlySpan<char> Rest => text.AsSpan(_position);

        public bool IsAtEnd()
        {
            SkipGap();
            return Rest.IsEmpty;
        }

        public bool TrySkip(char expected)
        {
            if (IsAtEnd() || Rest[0] != expected)
            {
                return false;
            }

            _position++;
            return true;
        }

        /// <summary>Returns an empty string if no name follows.</summary>
        public string ReadName() => ReadToken(static letter => char.IsLetterOrDigit(letter) || letter is '.' or '_' or '-' or '$') ?? "";

        /// <summary>Returns null if no value follows, or if its quote does not end.</summary>
        public string? ReadValue() => ReadToken(static letter => letter != ';' && !char.IsWhiteSpace(letter));

        private string? ReadToken(Func<char, bool> belongs)
        {
            if (TrySkip('"') || TrySkip('\''))
            {
                return ReadQuoted(quote: text[_position - 1]);
            }

            var start = _position;
            while (Rest is [var letter, ..] and not ['/', '/' or '*', ..] && belongs(letter))
            {
                _position++;
            }

            return _position > start ? text[start.._position] : null;
        }

        private string? ReadQuoted(char quote)
        {
            var value = new StringBuilder();
            while (Rest is [var letter, ..])
            {
                _position++;
                if (letter == quote)
                {
                    return value.ToString();
                }

                value.Append(letter == '\\' && !Rest.IsEmpty ? ReadEscape() : letter);
            }

            return null;
        }

        /// <summary>These are the escapes of Java's <c>StreamTokenizer</c>, which has octal codes but no <c>\u</c>.</summary>
        private char ReadEscape()
        {
            var letter = text[_position++];
            if (letter is < '0' or > '7')
            {
                return "abfnrtv".IndexOf(letter, StringComparison.Ordinal) is >= 0 and var index ? "\a\b\f\n\r\t\v"[index] : letter;
            }

            var code = letter - '0';
            var digitsMax = letter <= '3' ? 3 : 2;
            for (var digits = 1; digits < digitsMax && Rest is [>= '0' and <= '7', ..]; digits++)
            {
                code = (code * 8) + (text[_position++] - '0');
            }

            return (char)code;
        }

        /// <summary>As in Java, even a single slash begins a comment that ends with its line.</summary>
        private void SkipGap()
        {
            while (true)
            {
                _position = text.Length - Rest.TrimStart().Length;
                if (Rest is not ['/', ..])
                {
                    return;
                }

                HasSkippedComment = true;
                if (Rest is ['/', '*', ..])
                {
                    var end = text.IndexOf("*/", _position + 2, StringComparison.Ordinal);
                    _position = end < 0 ? text.Length : end + 2;
                }
                else
                {
                    var length = Rest.IndexOfAny('\n', '\r');
                    _position = length < 0 ? text.Length : _position + length;
                }
            }
        }
    }
}
