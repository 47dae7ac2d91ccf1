namespace Walrus.Schemas;

/// <summary>
/// Checks the rules of the language that the grammar does not express. It omits protoc's rules for generated code, such as unique JSON
/// names, because registries accept schemas that break them.
/// </summary>
internal sealed class ProtobufValidator(ProtoFile file)
{
    private readonly ProtobufFeatureRules _features = new(file);
    private string? _defect;

    /// <summary>Throws if the linked text is invalid. Returns an error that stored schemas can have as a defect instead.</summary>
    public string? Validate()
    {
        HashSet<(ProtoSymbol, bool IsExtension)> declared = [];
        foreach ((ProtoDeclaration declaration, _) in file.AllDeclarations())
        {
            if (declaration is ProtoMessage or ProtoEnum or ProtoField
                && !declared.Add((declaration.Symbol, declaration is ProtoField { Extendee: not null })))
            {
                Report(declaration, $"the name '{declaration.Name}' is already in use");
            }

            if (declaration is ProtoMessage or ProtoEnum && declaration.Name.Contains('.'))
            {
                _defect ??= declaration.Error($"the type '{declaration.Name}' cannot be referenced: remove the dot from its name").Message;
            }

            switch (declaration)
            {
                case ProtoMessage message:
                    CheckNumbers(message);
                    CheckReserved(message.Fields, message.Reserved);
                    break;
                case ProtoEnum type:
                    CheckReserved(type.Values, type.Reserved);
                    break;
                case ProtoField field when FindProblem(field) is { } problem:
                    Report(field, $"the field '{field.Name}' {problem}");
                    break;
                case ProtoRange when file.Edition == ProtoEdition.Proto3:
                    throw declaration.Error("proto3 does not allow extension ranges");
            }

            if (_features.FindProblem(declaration) is { } misuse)
            {
                throw declaration.Error(misuse);
            }
        }

        return _defect;
    }

    private string? FindProblem(ProtoField field)
    {
        bool isProto2 = file.Edition == ProtoEdition.Proto2;
        int max = field.Extendee?.NumberMax ?? ProtoField.NumberMax;
        return field switch
        {
            _ when field.Number < 1 || field.Number > max => $"needs a number from 1 to {max}",
            { Oneof: not null, Label: not ProtoLabel.None } => "is in a oneof, so it cannot have a label",
            { Oneof: null, Label: ProtoLabel.None } when isProto2 =>
                "needs the label optional, required or repeated, unless the file starts with syntax = \"proto3\";",
            { Label: ProtoLabel.Required } when !isProto2 => "is required, which only proto2 allows",
            { Label: ProtoLabel.Optional } when file.UsesEditions => "is optional, which editions express with features.field_presence",
            { Type: ProtoType.Group } when !isProto2 => "is a group, which only proto2 allows",
            { Default: not null } when file.Edition == ProtoEdition.Proto3 => "has a default, which proto3 does not allow",
            _ when field.Options?.Enables("packed") != true => null,
            _ when file.UsesEditions => "is packed, which editions express with features.repeated_field_encoding",
            _ when ProtobufWire.WireTypeOf(field.Type) == WireType.Bytes => "is not numeric, so it cannot be packed",
            _ => null,
        };
    }

    private void CheckNumbers(ProtoMessage message)
    {
        foreach (ProtoField field in message.Fields)
        {
            if (message.FindField(field.Number) is { } first && first != field)
            {
                Report(field, $"the number {field.Number} of the field '{field.Name}' is already in use");
            }
        }
    }

    private void CheckReserved(IEnumerable<ProtoMember> members, ProtoReserved reserved)
    {
        if (file.UsesEditions && reserved.Names.Find(static name => name.StartsWith('-')) is { } invalid)
        {
            _defect ??= $"'{invalid}' cannot be reserved: use a name or a 32-bit integer";
        }

        HashSet<string> names = new(reserved.Names, StringComparer.Ordinal);
        Queue<ProtoRange> ranges = new(reserved.Ranges.OrderBy(static range => range.First));
        long reservedUpTo = long.MinValue;
        foreach (ProtoMember member in members.OrderBy(static member => member.Number))
        {
            while (ranges.Count > 0 && ranges.Peek().First <= member.Number)
            {
                reservedUpTo = Math.Max(reservedUpTo, ranges.Dequeue().Last);
            }

            if (member.Number <= reservedUpTo)
            {
                Report(member, $"the number {member.Number} of '{member.Name}' is reserved");
            }
            else if (names.Contains(member.Name))
            {
                Report(member, $"the name '{member.Name}' is reserved");
            }
        }
    }

    /// <summary>Release 0.1.1536 did not fully check maps, groups and enum values, and the schemas that it stored must parse.</summary>
    private void Report(ProtoDeclaration declaration, string problem)
    {
        if (declaration is not (ProtoEnumValue or ProtoField { Map: not null } or ProtoField { Type: ProtoType.Group }))
        {
            throw declaration.Error(problem);
        }

        _defect ??= declaration.Error(problem).Message;
    }
}
