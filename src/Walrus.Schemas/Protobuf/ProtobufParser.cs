namespace Walrus.Schemas;

/// <summary>Parses the text of one <c>.proto</c> file by recursive descent. <see cref="ProtobufLinker"/> resolves its names.</summary>
internal sealed class ProtobufParser(ProtobufLexer tokens, ProtoFile file)
{
    private readonly ProtobufOptionParser _options = new(tokens);

    public static ProtoFile Parse(string name, string text, SchemaBudget budget) =>
        new ProtobufParser(new ProtobufLexer(text, budget), new ProtoFile { Name = name }).Parse();

    /// <summary>Removes <c>default</c> or <c>json_name</c>, which are written like options but are attributes of the field.</summary>
    private static ProtoToken? TakeAttribute(ProtoField field, string name)
    {
        if (field.Options?.Syntax.FindLast(option => option.IsStandard(name)) is not { Scalar: { } value })
        {
            return null;
        }

        _ = field.Options.Syntax.RemoveAll(option => option.IsStandard(name));
        return value;
    }

    private ProtoFile Parse()
    {
        while (tokens.Kind != ProtoTokenKind.End)
        {
            if (tokens.Next is "syntax" or "edition")
            {
                Edition();
            }
            else if (tokens.Accept("package"))
            {
                file.Package = tokens.ReadQualifiedName();
            }
            else if (tokens.Accept("import"))
            {
                Import();
            }
            else if (tokens.Accept("service"))
            {
                Service();
            }
            else if (!tokens.Accept(";") && !AcceptScopeStatement(file))
            {
                throw tokens.Unexpected("a declaration such as 'message'");
            }
        }

        return file;
    }

    private void Edition()
    {
        string keyword = tokens.ReadWord();
        if (file.Messages.Count + file.Enums.Count + file.Extensions.Count > 0)
        {
            throw tokens.Error($"the {keyword} statement must come before all types");
        }

        tokens.Expect("=");
        file.Edition = (keyword, tokens.ReadString().Text) switch
        {
            ("syntax", "proto2") => ProtoEdition.Proto2,
            ("syntax", "proto3") => ProtoEdition.Proto3,
            ("edition", "2023") => ProtoEdition.Edition2023,
            ("edition", "2024") => ProtoEdition.Edition2024,
            (_, var other) => throw tokens.Error($"unknown {keyword} '{other}': use syntax proto2 or proto3, or edition 2023 or 2024"),
        };
        tokens.Expect(";");
    }

    private void Import()
    {
        ProtoImportKind kind = tokens.Accept("public") ? ProtoImportKind.Public
            : tokens.Accept("weak") ? ProtoImportKind.Weak
            : file.Edition >= ProtoEdition.Edition2024 && tokens.Accept("option") ? ProtoImportKind.Option
            : ProtoImportKind.Plain;
        file.Imports.Add(new ProtoImport(tokens.ReadString().Text, kind));
        tokens.Expect(";");
    }

    /// <summary>Parses a statement that both files and messages allow, if one is next.</summary>
    private bool AcceptScopeStatement(ProtoScope scope)
    {
        ProtoVisibility visibility = file.Edition < ProtoEdition.Edition2024 ? ProtoVisibility.Unset
            : tokens.Accept("export") ? ProtoVisibility.Export
            : tokens.Accept("local") ? ProtoVisibility.Local
            : ProtoVisibility.Unset;
        if (tokens.Accept("message"))
        {
            MessageBody(scope, new ProtoMessage { Line = tokens.Line, Name = tokens.ReadWord(), Visibility = visibility });
        }
        else if (tokens.Accept("enum"))
        {
            ProtoEnum type = new() { Line = tokens.Line, Name = tokens.ReadWord(), Visibility = visibility };
            scope.Enums.Add(type);
            Block(type, () => EnumStatement(type));
        }
        else if (visibility != ProtoVisibility.Unset)
        {
            throw tokens.Unexpected("'message' or 'enum'");
        }
        else if (tokens.Accept("extend"))
        {
            string extendee = tokens.ReadQualifiedName();
            Block(owner: null, () => scope.Extensions.Add(Field(scope, extendee: extendee)));
        }
        else
        {
            return _options.AcceptStatement(scope);
        }

        return true;
    }

    private void MessageBody(ProtoScope parent, ProtoMessage message)
    {
        parent.Messages.Add(message);
        Block(message, () => MessageStatement(message));
        message.IsMapEntry = message.Options?.Enables("map_entry") == true;
        message.IsMessageSet = message.Options?.Enables("message_set_wire_format") == true;
    }

    private void MessageStatement(ProtoMessage message)
    {
        if (tokens.Accept("reserved"))
        {
            Reserved(message.Reserved);
        }
        else if (tokens.Accept("extensions"))
        {
            List<ProtoRange> ranges = CommaSeparated(Range);
            ProtoOptions? options = _options.AcceptBrackets();
            ranges.ForEach(range => range.Options = options);
            message.ExtensionRanges.AddRange(ranges);
            tokens.Expect(";");
        }
        else if (tokens.Accept("oneof"))
        {
            ProtoOneof oneof = new() { Line = tokens.Line, Name = tokens.ReadWord() };
            message.Oneofs.Add(oneof);
            Block(oneof, () => message.Fields.Add(Field(message, oneof)));
        }
        else if (!AcceptScopeStatement(message))
        {
            message.Fields.Add(Field(message));
        }
    }

    private ProtoField Field(ProtoScope scope, ProtoOneof? oneof = null, string? extendee = null)
    {
        ProtoField field = new() { Line = tokens.Line, Label = Label(), Oneof = oneof, ExtendeeName = extendee };
        string type = tokens.ReadQualifiedName();
        if (type == "map" && tokens.Accept("<"))
        {
            MapField(scope, field);
            return field;
        }

        FieldTail(field);
        if (type == "group")
        {
            ProtoMessage group = new() { Line = field.Line, Name = field.Name };
            (field.Type, field.NamedType, field.Name) = (ProtoType.Group, group, field.Name.ToLowerInvariant());
            MessageBody(scope, group);
            return field;
        }

        field.SetType(type);
        tokens.Expect(";");
        return field;
    }

    private ProtoLabel Label() => tokens.Accept("optional") ? ProtoLabel.Optional
        : tokens.Accept("required") ? ProtoLabel.Required
        : tokens.Accept("repeated") ? ProtoLabel.Repeated
        : ProtoLabel.None;

    /// <summary>Parses a map as what it abbreviates: a repeated field of a nested entry type.</summary>
    private void MapField(ProtoScope scope, ProtoField field)
    {
        if (field is not { Label: ProtoLabel.None, Oneof: null, ExtendeeName: null })
        {
            throw field.Error("a map cannot have a label, be in a oneof or be an extension");
        }

        ProtoField key = EntryField("key", 1, terminator: ",");
        ProtoField value = EntryField("value", 2, terminator: ">");
        if (!key.CanBeMapKey)
        {
            throw field.Error("the key of a map must be an integer, a bool or a string");
        }

        FieldTail(field);
        OptionSyntax marker = new("map_entry", IsExtension: false, field.Line) { Scalar = new ProtoToken(ProtoTokenKind.Word, "true") };
        ProtoMessage entry = new() { Line = field.Line, Name = field.MapEntryName, IsMapEntry = true, Fields = { key, value } };
        entry.Options = new ProtoOptions { Syntax = [marker] };
        scope.Messages.Add(entry);
        (field.Label, field.Type, field.NamedType) = (ProtoLabel.Repeated, ProtoType.Message, entry);
    }

    private ProtoField EntryField(string name, int number, string terminator)
    {
        ProtoLabel label = file.Edition == ProtoEdition.Proto2 ? ProtoLabel.Optional : ProtoLabel.None;
        ProtoField field = new() { Line = tokens.Line, Name = name, Number = number, Label = label };
        field.SetType(tokens.ReadQualifiedName());
        tokens.Expect(terminator);
        return field;
    }

    private void FieldTail(ProtoField field)
    {
        NameNumberAndOptions(field);
        field.Default = TakeAttribute(field, "default");
        field.JsonName = TakeAttribute(field, "json_name")?.Text;
    }

    private void NameNumberAndOptions(ProtoMember member)
    {
        member.Name = tokens.ReadWord();
        tokens.Expect("=");
        member.Number = tokens.ReadInt32();
        member.Options = _options.AcceptBrackets();
    }

    private void EnumStatement(ProtoEnum type)
    {
        if (tokens.Accept("reserved"))
        {
            Reserved(type.Reserved);
            return;
        }

        ProtoEnumValue value = new() { Line = tokens.Line };
        NameNumberAndOptions(value);
        type.Values.Add(value);
        tokens.Expect(";");
    }

    private void Reserved(ProtoReserved reserved)
    {
        do
        {
            if (IsNumberNext())
            {
                reserved.Ranges.Add(Range());
            }
            else
            {
                reserved.Names.Add(file.UsesEditions ? tokens.ReadWord() : tokens.ReadString().Text);
            }
        }
        while (tokens.Accept(","));

        tokens.Expect(";");
    }

    /// <summary>In a stored schema with an edition, a reserved name can start with a hyphen.</summary>
    private bool IsNumberNext() => tokens.Next switch
    {
        "-" => tokens.AfterNext is not [';' or ',', ..],
        ['-', ..] => !file.UsesEditions || ProtobufScalars.ParseInteger(tokens.Next, ProtoType.Int32) is not null,
        _ => tokens.Next is [>= '0' and <= '9', ..],
    };

    private ProtoRange Range()
    {
        int first = tokens.ReadInt32();
        int last = first;
        if (tokens.Accept("to"))
        {
            last = tokens.Accept("max") ? int.MaxValue : tokens.ReadInt32();
        }

        return new ProtoRange(first, last) { Line = tokens.Line };
    }

    private void Service()
    {
        ProtoService service = new() { Line = tokens.Line, Name = tokens.ReadWord() };
        file.Services.Add(service);
        Block(service, () =>
        {
            tokens.Expect("rpc");
            string name = tokens.ReadWord();
            ProtoParameter input = Parameter();
            tokens.Expect("returns");
            ProtoMethod method = new() { Line = tokens.Line, Name = name, Input = input, Output = Parameter() };
            service.Methods.Add(method);
            if (!tokens.Accept(";"))
            {
                Block(method, () => throw tokens.Unexpected("'option' or '}'"));
            }
        });
    }

    private ProtoParameter Parameter()
    {
        tokens.Expect("(");
        ProtoParameter parameter = new(tokens.Accept("stream"), tokens.ReadQualifiedName());
        tokens.Expect(")");
        return parameter;
    }

    private List<T> CommaSeparated<T>(Func<T> item)
    {
        List<T> items = [item()];
        while (tokens.Accept(","))
        {
            items.Add(item());
        }

        return items;
    }

    /// <summary>Parses statements in braces. Options go to <paramref name="owner"/>, and empty statements are skipped.</summary>
    private void Block(ProtoDeclaration? owner, Action statement) => tokens.Nest(() =>
    {
        tokens.Expect("{");
        while (!tokens.Accept("}"))
        {
            if (tokens.Kind == ProtoTokenKind.End)
            {
                throw tokens.Unexpected("'}'");
            }

            if (!tokens.Accept(";") && (owner is null || !_options.AcceptStatement(owner)))
            {
                statement();
            }
        }
    });
}
