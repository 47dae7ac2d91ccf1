using System.Text;

namespace Walrus.Schemas;

/// <summary>Parses option assignments, including message values in Protobuf's text format. It does not know their types.</summary>
internal sealed class ProtobufOptionParser(ProtobufLexer tokens)
{
    /// <summary>Parses an <c>option</c> statement, if one is next.</summary>
    public bool AcceptStatement(ProtoDeclaration owner)
    {
        if (!tokens.Accept("option"))
        {
            return false;
        }

        owner.Options ??= new ProtoOptions();
        Assignment(owner.Options.Syntax, isMember: false);
        tokens.Expect(";");
        return true;
    }

    /// <summary>Parses a list of options in brackets. Returns null if none is next.</summary>
    public ProtoOptions? AcceptBrackets()
    {
        if (!tokens.Accept("["))
        {
            return null;
        }

        ProtoOptions options = new();
        Sequence("]", () => Assignment(options.Syntax, isMember: false));
        return options;
    }

    private void Assignment(List<OptionSyntax> into, bool isMember)
    {
        List<OptionSyntax> path = isMember ? Path("[", "]") : Path("(", ")");
        if (!isMember || tokens.Next is not ("{" or "<" or "["))
        {
            tokens.Expect(isMember ? ":" : "=");
        }

        // a.b = 1 becomes a = { b: 1 }.
        foreach (OptionSyntax step in path.SkipLast(1))
        {
            List<OptionSyntax> members = [];
            into.Add(step with { Form = OptionForm.Path, Members = members });
            into = members;
        }

        tokens.Nest(() => Values(path[^1], into), levels: path.Count - 1);
    }

    private List<OptionSyntax> Path(string open, string close)
    {
        int line = tokens.Line;
        List<OptionSyntax> path = [];
        for (bool followsDot = false; path.Count == 0 || followsDot || tokens.Next is ['.', ..];)
        {
            if (tokens.Accept(open))
            {
                path.Add(new OptionSyntax(ExtensionName(), IsExtension: true, line));
                tokens.Expect(close);
                followsDot = false;
                continue;
            }

            string word = tokens.ReadWord("the name of an option");
            string[] names = word.Split('.', StringSplitOptions.RemoveEmptyEntries);
            path.AddRange(names.Select(name => new OptionSyntax(name, IsExtension: false, line)));
            followsDot = word.EndsWith('.');
        }

        return path;
    }

    /// <summary>Reads the name of an extension, or the type URL of a <c>google.protobuf.Any</c>.</summary>
    private string ExtensionName()
    {
        StringBuilder name = new(tokens.ReadQualifiedName());
        while (tokens.Accept("/"))
        {
            _ = name.Append('/').Append(tokens.ReadQualifiedName());
        }

        return name.ToString();
    }

    private void Values(OptionSyntax name, List<OptionSyntax> into)
    {
        if (tokens.Accept("["))
        {
            Sequence("]", () => into.Add(Value(name with { Form = OptionForm.ListElement })));
        }
        else
        {
            into.Add(Value(name));
        }
    }

    private OptionSyntax Value(OptionSyntax name)
    {
        bool hasBraces = tokens.Accept("{");
        if (!hasBraces && !tokens.Accept("<"))
        {
            return name with { Scalar = tokens.ReadScalar() };
        }

        List<OptionSyntax> members = [];
        bool isEmpty = tokens.Next is "}" or ">";
        Sequence(hasBraces ? "}" : ">", () => Assignment(members, isMember: true));
        return name with { Members = members, IsEmptyBlock = isEmpty };
    }

    /// <summary>Parses items with optional separators, up to and including <paramref name="close"/>.</summary>
    private void Sequence(string close, Action item) => tokens.Nest(() =>
    {
        while (!tokens.Accept(close))
        {
            if (!tokens.Accept(",") && !(close != "]" && tokens.Accept(";")))
            {
                item();
            }
        }
    });
}
