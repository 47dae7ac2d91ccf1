using System.Text;

namespace Walrus.Schemas;

/// <summary>Converts the options of a linked file, written or encoded, to typed values.</summary>
internal sealed class ProtobufOptionInterpreter(ProtobufLinker linker, ProtobufResolver names, SchemaBudget budget)
{
    private const int UninterpretedOptionNumber = 999;
    private const int BytesPerValue = 128;

    /// <summary>The messages of <c>descriptor.proto</c>. A file can use their fields as options without importing it.</summary>
    private static readonly Lazy<Dictionary<string, ProtoMessage>> Standard = new(LoadStandard, LazyThreadSafetyMode.PublicationOnly);

    private readonly ProtobufWire _wire = new(budget);

    public void Interpret(ProtoFile file)
    {
        foreach ((ProtoDeclaration declaration, ProtoScope scope) in file.AllDeclarations())
        {
            if (declaration.Options is not { } options)
            {
                continue;
            }

            ProtoMessage type = Standard.Value[OptionsTypeOf(declaration)];
            options.Values = Normalize(
            [
                .. options.Syntax.SelectMany(option => FromSyntax(option, type, scope.Symbol)),
                .. FromBytes(options.Encoded, type, depth: 0),
            ]);

            // The last assignment of a singular standard option wins.
            options.Values = [.. options.Values.GroupBy(static value => value.Field)
                .SelectMany(static values => values.Key is { Extendee: null, IsRepeated: false } ? values.TakeLast(1) : values)];
        }
    }

    private static Dictionary<string, ProtoMessage> LoadStandard()
    {
        const string path = "google/protobuf/descriptor.proto";
        SchemaBudget budget = new();
        ProtoFile file = ProtobufParser.Parse(path, ProtobufBuiltInFiles.Find(path)!, budget);
        _ = new ProtobufLinker([], budget).Link(file);
        return file.Messages.ToDictionary(static message => message.Name, StringComparer.Ordinal);
    }

    private static string OptionsTypeOf(ProtoDeclaration declaration) => declaration switch
    {
        ProtoFile => "FileOptions",
        ProtoMessage => "MessageOptions",
        ProtoField => "FieldOptions",
        ProtoOneof => "OneofOptions",
        ProtoRange => "ExtensionRangeOptions",
        ProtoEnum => "EnumOptions",
        ProtoEnumValue => "EnumValueOptions",
        ProtoService => "ServiceOptions",
        _ => "MethodOptions",
    };

    /// <summary>A singular scalar that is assigned twice keeps both values, because stored schemas contain such text.</summary>
    private static List<OptionValue> Normalize(IEnumerable<OptionValue> values) =>
        OptionValue.Merge(values, static value => !value.Field.IsRepeated || value.Form == OptionForm.Path);

    private OptionValue[] FromSyntax(OptionSyntax option, ProtoMessage type, ProtoSymbol scope)
    {
        budget.SpendOn(option.Name);
        budget.Reserve(BytesPerValue + (option.Scalar?.Text.Length ?? 0));
        if (option.Name.Contains('/'))
        {
            return FromAny(option, type, scope);
        }

        ProtoField field = FindField(option, type, scope)
            ?? throw option.Error($"is not defined for {type.Symbol.ToString()[1..]}: correct its name, or import its file");
        if (field.Message is { } message && option.Scalar is null)
        {
            return [new OptionValue(field, default, MembersOf(option, message, scope), option.Form)];
        }

        return option.Scalar is { } token && ProtobufScalars.Parse(token, field) is { } scalar
            ? [new OptionValue(field, scalar, [])]
            : throw option.Error($"needs a value of type {field.TypeText}");
    }

    private OptionValue[] MembersOf(OptionSyntax option, ProtoMessage type, ProtoSymbol scope) =>
        [.. option.Members.SelectMany(member => FromSyntax(member, type, scope))];

    private ProtoField? FindField(OptionSyntax option, ProtoMessage type, ProtoSymbol scope)
    {
        if (!option.IsExtension)
        {
            // The text format names a group by its type.
            return type.FindField(option.Name)
                ?? (type.FindField(option.Name.ToLowerInvariant()) is { IsDelimited: true } group ? group : null);
        }

        ProtoSymbol? extendee = names.SymbolOf(type);
        ProtoField? extension =
            names.FindExtension(option.Name, scope, extendee) ?? names.FindExtension(option.Name, extendee ?? scope, extendee);
        if (extension is null && type.IsMessageSet && names.FindType(option.Name, scope) is ProtoMessage item)
        {
            // The text format names an item of a message set by its type.
            budget.Spend(item.Extensions.Count);
            return item.Extensions.Find(one => one.Extendee == type && one.Message == item);
        }

        return extension;
    }

    /// <summary>Converts <c>[host/type] { ... }</c> to the two fields of a <c>google.protobuf.Any</c>.</summary>
    private OptionValue[] FromAny(OptionSyntax option, ProtoMessage any, ProtoSymbol scope)
    {
        if (any.Fields is not [{ Name: "type_url", Type: ProtoType.String } url, { Type: ProtoType.Bytes } value]
            || option.Scalar is not null
            || names.FindType("." + option.Name[(option.Name.LastIndexOf('/') + 1)..], scope) is not ProtoMessage type)
        {
            throw option.Error("must be in a google.protobuf.Any, name a known message type, and have a message as its value");
        }

        byte[] encoded = ProtobufWriter.Encode(Normalize(MembersOf(option, type, scope))).ToArray();
        budget.Reserve(encoded.Length);
        return [Of(url, Encoding.UTF8.GetBytes(option.Name)), Of(value, encoded)];

        static OptionValue Of(ProtoField field, byte[] bytes) => new(field, new WireValue(field.Number, WireType.Bytes, 0, bytes), []);
    }

    private List<OptionValue> FromBytes(ReadOnlyMemory<byte> bytes, ProtoMessage type, int depth)
    {
        SchemaException.Require(depth <= SchemaLimits.DepthMax, "an option is nested too deeply");
        List<OptionValue> values = [];
        foreach (WireValue read in _wire.Read(bytes).Where(one => depth > 0 || one.Number != UninterpretedOptionNumber))
        {
            WireValue encoded = type.IsMessageSet && read.Wire == WireType.StartGroup ? FromMessageSetItem(read) : read;
            if ((type.FindField(encoded.Number) ?? linker.FindExtension(names.SymbolOf(type), encoded.Number)) is { } field)
            {
                foreach (WireValue one in _wire.Unpack(encoded, field.Type))
                {
                    budget.Reserve(BytesPerValue);
                    values.Add(new OptionValue(field, one, field.Message is { } message ? FromBytes(one.Bytes, message, depth + 1) : []));
                }
            }
            else if (depth == 0)
            {
                // Deeper unknown fields are skipped: a client can have a newer version of a built-in file, and text cannot name them.
                throw new SchemaException($"option {encoded.Number} of {type.Name} is not defined: add a reference to its file");
            }
        }

        return values;
    }

    /// <summary>An item of a message set is a group of the extension's number and its value.</summary>
    private WireValue FromMessageSetItem(WireValue item) =>
        _wire.Read(item.Bytes).ToArray() is [{ Number: 2 } number, { Number: 3 } value] ? value with { Number = (int)number.Bits } : item;
}
