using System.Text;

namespace Walrus.Schemas;

internal enum ProtoTokenKind
{
    End,

    /// <summary>A keyword, a possibly qualified name, or a number.</summary>
    Word,
    String,
    Punctuation,
}

/// <summary>A token. A string also has its exact <paramref name="Bytes"/>, which need not be UTF-8.</summary>
internal sealed record ProtoToken(ProtoTokenKind Kind, string Text, byte[]? Bytes = null)
{
    public static ProtoToken OfString(byte[] bytes) => new(ProtoTokenKind.String, Encoding.UTF8.GetString(bytes), bytes);

    public byte[] ToBytes() => Bytes ?? Encoding.UTF8.GetBytes(Text);
}

/// <summary>Reads <c>.proto</c> text one token at a time, and limits the nesting depth of the parsers that use it.</summary>
internal sealed class ProtobufLexer
{
    private const int QuotedLengthMax = 40;

    /// <summary>Estimates of the memory that the parsers keep: a block becomes a declaration with several lists.</summary>
    private const int BytesPerToken = 24, BytesPerBlock = 256;

    private readonly string _text;
    private readonly SchemaBudget _budget;
    private int _start;
    private int _end;
    private int _depth;

    public ProtobufLexer(string text, SchemaBudget budget)
    {
        (_text, _budget) = (text, budget);
        budget.SpendOn(text);
        Advance();
    }

    /// <summary>The kind of the next token.</summary>
    public ProtoTokenKind Kind { get; private set; }

    /// <summary>The source text of the next token.</summary>
    public ReadOnlySpan<char> Next => _text.AsSpan(_start.._end);

    /// <summary>The source text after the next token, without leading white space.</summary>
    public ReadOnlySpan<char> AfterNext => _text.AsSpan(_end).TrimStart();

    public int Line { get; private set; } = 1;

    /// <summary>More than protoc allows in a name, because stored schemas can have names such as <c>my-package</c>.</summary>
    public static bool IsWordCharacter(char one) => char.IsLetterOrDigit(one) || one is '_' or '.' or '-';

    public SchemaException Error(string problem) => new($"line {Line}: {problem}");

    public SchemaException Unexpected(string expected) => Error(Kind == ProtoTokenKind.End
        ? $"expected {expected}, but the text ends"
        : $"expected {expected}, but found '{Next[..Math.Min(Next.Length, QuotedLengthMax)]}'");

    /// <summary>Consumes the next token if it is <paramref name="token"/>.</summary>
    public bool Accept(string token)
    {
        if (!Next.SequenceEqual(token))
        {
            return false;
        }

        Advance();
        return true;
    }

    public void Expect(string token)
    {
        if (!Accept(token))
        {
            throw Unexpected($"'{token}'");
        }
    }

    public string ReadWord(string expected = "a name")
    {
        string word = Kind == ProtoTokenKind.Word ? Next.ToString() : throw Unexpected(expected);
        Advance();
        return word;
    }

    /// <summary>Reads a name that can have white space around its dots. A word before <c>=</c> is the name of a field instead.</summary>
    public string ReadQualifiedName()
    {
        StringBuilder name = new(ReadWord());
        while (Kind == ProtoTokenKind.Word && (name[^1] == '.' || Next[0] == '.') && AfterNext is not ['=', ..])
        {
            _ = name.Append(ReadWord());
        }

        return name.ToString();
    }

    /// <summary>Reads adjacent string literals as one string.</summary>
    public ProtoToken ReadString()
    {
        List<byte> bytes = Kind == ProtoTokenKind.String ? [] : throw Unexpected("a string");
        while (Kind == ProtoTokenKind.String)
        {
            bytes.AddRange(ProtobufStrings.Unescape(Next[1..^1]) ?? throw Error("a string has an invalid escape sequence"));
            Advance();
        }

        return ProtoToken.OfString([.. bytes]);
    }

    /// <summary>Reads a string, a number or a name.</summary>
    public ProtoToken ReadScalar() => Kind == ProtoTokenKind.String
        ? ReadString()
        : new ProtoToken(ProtoTokenKind.Word, Accept("-") ? "-" + ReadWord("a number") : ReadWord("a value"));

    public int ReadInt32()
    {
        string word = ReadScalar().Text;
        return (int)(ProtobufScalars.ParseInteger(word, ProtoType.Int32) ?? throw Error($"'{word}' is not a 32-bit integer"));
    }

    /// <summary>Runs <paramref name="parse"/> one level deeper. Every recursion of the parsers passes through here.</summary>
    public void Nest(Action parse, int levels = 1)
    {
        _depth += levels;
        if (_depth > SchemaLimits.DepthMax)
        {
            throw Error($"the text is nested more than {SchemaLimits.DepthMax} levels deep");
        }

        _budget.Reserve(levels * BytesPerBlock);
        parse();
        _depth -= levels;
    }

    private static int LengthOfWord(ReadOnlySpan<char> text)
    {
        bool isNumber = text[0] is (>= '0' and <= '9') or '-' or '.';
        int length = 1;
        while (length < text.Length && (IsWordCharacter(text[length]) || (isNumber && text[(length - 1)..] is ['e' or 'E', '+', ..])))
        {
            length++;
        }

        return length;
    }

    private void Advance()
    {
        _budget.Spend();
        _budget.Reserve(BytesPerToken);
        _start = _end;
        while (LengthOfBlank(_text.AsSpan(_start)) is > 0 and var blank)
        {
            Line += _text.AsSpan(_start, blank).Count('\n');
            _start += blank;
        }

        ReadOnlySpan<char> rest = _text.AsSpan(_start);
        (Kind, int length) = rest switch
        {
            [] => (ProtoTokenKind.End, 0),
            ['"' or '\'', ..] => (ProtoTokenKind.String, LengthOfString(rest)),
            _ when IsWordCharacter(rest[0]) => (ProtoTokenKind.Word, LengthOfWord(rest)),
            _ => (ProtoTokenKind.Punctuation, char.IsSurrogatePair(_text, _start) ? 2 : 1),
        };
        _end = _start + length;
    }

    /// <summary>Returns the length of a leading comment or run of white space.</summary>
    private int LengthOfBlank(ReadOnlySpan<char> text) => text switch
    {
        ['/', '/', ..] => text.IndexOfAny('\n', '\r') is >= 0 and var end ? end : text.Length,
        ['/', '*', ..] => text[2..].IndexOf("*/", StringComparison.Ordinal) is >= 0 and var end
            ? end + 4
            : throw Error("a comment is not closed"),
        ['\uFEFF', ..] => 1,
        _ => text.Length - text.TrimStart().Length,
    };

    private int LengthOfString(ReadOnlySpan<char> text)
    {
        bool isEscaped = false;
        for (int at = 1; at < text.Length && text[at] is not ('\n' or '\r'); at++)
        {
            if (text[at] == text[0] && !isEscaped)
            {
                return at + 1;
            }

            isEscaped = !isEscaped && text[at] == '\\';
        }

        throw Error("a string is not closed on its line");
    }
}
