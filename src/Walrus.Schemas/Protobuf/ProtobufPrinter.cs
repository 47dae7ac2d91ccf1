using System.Text;

namespace Walrus.Schemas;

/// <summary>
/// Prints a linked file as canonical text. Message types keep their order, because a serialized record identifies its type by index. With
/// <paramref name="sorts"/>, imports are ordered by name, and fields and enum values by number.
/// </summary>
internal sealed class ProtobufPrinter(ProtoFile file, ProtobufResolver names, bool sorts, bool omitsImplicit)
{
    private readonly StringBuilder _text = new();

    /// <summary>The map and group fields, each with the index of the nested message that its syntax declares.</summary>
    private readonly Dictionary<ProtoField, int> _declaring = [];

    private int _depth;

    public string Print()
    {
        Line(file.Edition switch
        {
            ProtoEdition.Proto2 => "syntax = \"proto2\";",
            ProtoEdition.Proto3 => "syntax = \"proto3\";",
            ProtoEdition.Edition2023 => "edition = \"2023\";",
            _ => "edition = \"2024\";",
        });
        if (file.Package.Length > 0)
        {
            Line($"package {file.Package};");
        }

        Imports();
        Options(file, file);
        Members(file, fields: []);
        file.Services.ForEach(Service);
        return _text.ToString();
    }

    /// <summary>Returns the keyword for an enum value, with a space after it. The zero value has no keyword.</summary>
    private static string Keyword<T>(T value)
        where T : struct, Enum => value.Equals(default(T)) ? "" : value.ToString().ToLowerInvariant() + " ";

    private static string Range(ProtoRange range, int max) => range switch
    {
        _ when range.First == range.Last || (range.First == max && range.Last > max) => $"{range.First}",
        _ when range.Last >= max => $"{range.First} to max",
        _ => $"{range.First} to {range.Last}",
    };

    private static string Parameter(ProtoParameter parameter) => $"({(parameter.IsStream ? "stream " : "")}{parameter.Message.Symbol})";

    /// <summary>Whether <c>map&lt;K, V&gt;</c> would declare exactly the field's entry type.</summary>
    private static bool FitsMapSyntax(ProtoField field) =>
        field is { Extendee: null, Map: ({ Name: "key", Number: 1 }, { Name: "value", Number: 2 }) }
            && field.Message is { Messages: [], Enums: [], Extensions: [] } entry && entry.Name == field.MapEntryName;

    private void Imports()
    {
        IEnumerable<(bool IsLast, string Text)> imports =
            from same in file.Imports.GroupBy(static import => import.Path, static import => import.Kind, StringComparer.Ordinal)
            let kind = same.Contains(ProtoImportKind.Public) ? ProtoImportKind.Public : same.Min()
            select (kind == ProtoImportKind.Option, $"import {Keyword(kind)}{ProtobufStrings.Quote(same.Key)};");
        foreach ((_, string text) in imports.OrderBy(static one => one.IsLast).ThenBy(one => sorts ? one.Text : "", StringComparer.Ordinal))
        {
            Line(text);
        }
    }

    private void MessageBody(ProtoMessage message, ProtoScope scope) => Body(() =>
    {
        Options(message, scope);
        Reserved(message.Reserved, message.NumberMax);
        foreach (ProtoRange range in message.ExtensionRanges)
        {
            Begin($"extensions {Range(range, message.NumberMax)}");
            Brackets(range, message);
            Write(";\n");
        }

        Members(message, message.Fields);
    });

    /// <summary>
    /// Prints fields, messages, enums and extensions, in that order if possible. A map or a group implicitly declares a nested message, so
    /// the messages with lower indexes must be printed before it.
    /// </summary>
    private void Members(ProtoScope scope, List<ProtoField> fields)
    {
        Dictionary<int, ProtoField> declarers = FindDeclarers(scope, fields);
        Queue<ProtoField> extensions = new(scope.Extensions);
        int printed = 0;
        IEnumerable<ProtoField> ordered =
            sorts && !fields.Exists(_declaring.ContainsKey) ? fields.OrderBy(static one => one.Number) : fields;

        // In stored schemas, a map can share its number with another field. Such fields were printed together.
        foreach (IGrouping<object, ProtoField> run in ordered.GroupBy(static field => (object?)field.Oneof ?? field.Number))
        {
            MessagesUpTo(run.Max(_declaring.GetValueOrDefault));
            Fields([.. run], scope);
        }

        MessagesUpTo(scope.Messages.Count);
        scope.Enums.ForEach(type => Enum(type, scope));
        ExtensionsThrough(last: null);

        void MessagesUpTo(int end)
        {
            for (; printed < end; printed++)
            {
                ProtoMessage message = scope.Messages[printed];
                if (!declarers.TryGetValue(printed, out ProtoField? declarer))
                {
                    Header($"{Keyword(message.Visibility)}message {message.Name}");
                    MessageBody(message, scope);
                }
                else if (declarer.Extendee is not null)
                {
                    ExtensionsThrough(declarer);
                }
            }
        }

        void ExtensionsThrough(ProtoField? last)
        {
            while (extensions.TryDequeue(out ProtoField? extension))
            {
                Header($"extend {extension.Extendee!.Symbol}");
                Body(() => Field(extension, scope));
                if (extension == last)
                {
                    return;
                }
            }
        }
    }

    /// <summary>Returns the fields that are printed as a map or a group, by the index of their message.</summary>
    private Dictionary<int, ProtoField> FindDeclarers(ProtoScope scope, List<ProtoField> fields)
    {
        Dictionary<ProtoMessage, int> indexes = scope.Messages.Index().ToDictionary(static one => one.Item, static one => one.Index);
        Dictionary<int, ProtoField> declarers = [];
        int previous = -1;
        foreach (ProtoField field in fields.Concat(scope.Extensions).Where(static field => field.Message is not null))
        {
            int index = indexes.GetValueOrDefault(field.Message!, -1);
            bool isGroup = field.Type == ProtoType.Group;
            if ((isGroup ? index >= 0 : index > previous && FitsMapSyntax(field)) && declarers.TryAdd(index, field))
            {
                _declaring[field] = previous = index;
            }
            else if (isGroup)
            {
                throw field.Error($"the group '{field.Name}' needs a message type of its own in the same scope");
            }
        }

        return declarers;
    }

    private void Fields(List<ProtoField> fields, ProtoScope scope)
    {
        if (fields[0].Oneof is not { } oneof)
        {
            fields.ForEach(field => Field(field, scope));
            return;
        }

        Header($"oneof {oneof.Name}");
        Body(() =>
        {
            Options(oneof, scope);
            fields.ForEach(field => Field(field, scope));
        });
    }

    private void Field(ProtoField field, ProtoScope scope)
    {
        List<string> attributes = field.Default is { } given ? [$"default = {ProtobufScalars.PrintDefault(given, field)}"] : [];
        if (field is { JsonName.Length: > 0, Extendee: null } && field.JsonName != field.DefaultJsonName)
        {
            attributes.Add($"json_name = {ProtobufStrings.Quote(field.JsonName)}");
        }

        Begin(field switch
        {
            { Type: ProtoType.Group } => $"{Keyword(field.Label)}group {field.Message!.Name}",
            { Map: var (key, value) } when _declaring.ContainsKey(field) => $"map<{key.TypeText}, {value.TypeText}> {field.Name}",
            _ => $"{Keyword(field.Label)}{field.TypeText} {field.Name}",
        });
        Write($" = {field.Number}");
        Brackets(field, scope, attributes);
        if (field.Type == ProtoType.Group)
        {
            MessageBody(field.Message!, scope);
        }
        else
        {
            Write(";\n");
        }
    }

    private void Enum(ProtoEnum type, ProtoScope scope)
    {
        Header($"{Keyword(type.Visibility)}enum {type.Name}");
        Body(() =>
        {
            Options(type, scope);
            Reserved(type.Reserved, int.MaxValue);

            // The first enum value is the default, so it stays first when the values are sorted.
            foreach (ProtoEnumValue value in type.Values.Take(1).Concat(type.Values.Skip(1).OrderBy(value => sorts ? value.Number : 0)))
            {
                Begin($"{value.Name} = {value.Number}");
                Brackets(value, scope);
                Write(";\n");
            }
        });
    }

    private void Service(ProtoService service)
    {
        Header($"service {service.Name}");
        Body(() =>
        {
            Options(service, file);
            foreach (ProtoMethod method in service.Methods)
            {
                Header($"rpc {method.Name}{Parameter(method.Input)} returns {Parameter(method.Output)}");
                Body(() => Options(method, file));
            }
        });
    }

    private void Reserved(ProtoReserved reserved, int max)
    {
        reserved.Ranges.ForEach(range => Line($"reserved {Range(range, max)};"));
        reserved.Names.ForEach(name => Line($"reserved {(file.UsesEditions ? name : ProtobufStrings.Quote(name))};"));
    }

    private void Options(ProtoDeclaration owner, ProtoScope scope)
    {
        foreach ((string name, OptionValue value) in Assignments(owner, scope))
        {
            Begin($"option {name} = ");
            Value(value);
            Write(";\n");
        }
    }

    private void Brackets(ProtoDeclaration owner, ProtoScope scope, params List<string> attributes)
    {
        bool isOpen = attributes.Count > 0;
        Write(isOpen ? " [" + string.Join(", ", attributes) : "");
        foreach ((string name, OptionValue value) in Assignments(owner, scope))
        {
            Write($"{(isOpen ? ", " : " [")}{name} = ");
            Value(value);
            isOpen = true;
        }

        Write(isOpen ? "]" : "");
    }

    /// <summary>Each option is one assignment, except that each feature of editions has its own.</summary>
    private IEnumerable<(string Name, OptionValue Value)> Assignments(ProtoDeclaration owner, ProtoScope scope)
    {
        return (owner.Options?.Values ?? []).SelectMany(option => option.IsFeatureSet
            ? option.Members.Select(feature => ("features." + NameOf(feature.Field), feature))
            : [(NameOf(option.Field), option)]);

        string NameOf(ProtoField field) => field.Extendee is null ? field.Name : $"({names.NameOf(field, scope.Symbol)})";
    }

    private void Value(OptionValue value)
    {
        if (value.Field.Message is null)
        {
            Write(ProtobufScalars.Print(value.Scalar, value.Field));
            return;
        }

        Write("{ ");
        foreach (OptionValue member in value.Members.Where(member => !(omitsImplicit && member.IsImplicit)))
        {
            Write(member.Field.Extendee is null ? $"{member.Field.Name}: " : $"[{member.Field.Symbol.ToString()[1..]}]: ");
            Value(member);
            Write(" ");
        }

        Write("}");
    }

    private void Header(string header) => Begin(_depth == 0 ? "\n" + header : header);

    private void Body(Action print)
    {
        Write(" {\n");
        SchemaException.Require(++_depth <= SchemaLimits.DepthMax, "messages are nested too deeply");
        print();
        _depth--;
        Line("}");
    }

    private void Line(string line) => Begin(line + "\n");

    private void Begin(string line) => Write(new string(' ', 2 * _depth) + line);

    private void Write(string text)
    {
        if (_text.Append(text).Length > SchemaLimits.BytesMax)
        {
            throw new SchemaException($"the schema exceeds {SchemaLimits.BytesMax} bytes when it is printed with full type names");
        }
    }
}
