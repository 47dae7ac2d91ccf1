using System.Text;

namespace Walrus.Schemas;

/// <summary>Decodes a <c>FileDescriptorProto</c> to an unlinked file. The field numbers are those of <c>descriptor.proto</c>.</summary>
internal sealed class ProtobufDescriptorReader(ProtoEdition edition)
{
    public static ProtoFile Read(byte[] bytes, SchemaBudget budget)
    {
        try
        {
            Encoded from = new(new ProtobufWire(budget), bytes, depth: 0);
            return new ProtobufDescriptorReader(from.Text(12) switch
            {
                null or "" or "proto2" => ProtoEdition.Proto2,
                "proto3" => ProtoEdition.Proto3,
                "editions" => from.Enum<ProtoEdition>(14),
                var other => throw new SchemaException($"the syntax '{other}' is unknown"),
            }).File(from);
        }
        catch (SchemaException failure)
        {
            throw new SchemaException($"the schema is neither .proto text nor a valid base64 descriptor: {failure.Message}");
        }
    }

    /// <summary>Ensures that a name is one token of the printed text.</summary>
    private static string CheckName(string? name) => !string.IsNullOrEmpty(name) && name.All(ProtobufLexer.IsWordCharacter)
        ? name
        : throw new SchemaException($"'{name}' is not a valid name");

    private static ProtoRange Range(Encoded from, bool isInclusive) =>
        new(from.Integer(1), from.Integer(2) - (isInclusive ? 0 : 1)) { Options = from.Options(3) };

    private static ProtoService Service(Encoded from)
    {
        ProtoService service = new() { Name = from.Name(), Options = from.Options(3) };
        service.Methods.AddRange(from.Messages(2).Select(static method => new ProtoMethod
        {
            Name = method.Name(),
            Input = new ProtoParameter(IsStream: method.Integer(5) != 0, CheckName(method.Text(2))),
            Output = new ProtoParameter(IsStream: method.Integer(6) != 0, CheckName(method.Text(3))),
            Options = method.Options(4),
        }));
        return service;
    }

    private ProtoFile File(Encoded from)
    {
        ProtoFile file = new() { Name = ProtoFile.RootName, Edition = edition, Options = from.Options(8) };
        file.Package = from.Text(2) is { Length: > 0 } package ? CheckName(package) : "";
        HashSet<int> reexported = [.. from.Integers(10)];
        HashSet<int> weak = [.. from.Integers(11)];
        file.Imports.AddRange(from.Texts(3).Select((path, index) => new ProtoImport(path, KindOf(index))));
        file.Imports.AddRange(from.Texts(15).Select(static path => new ProtoImport(path, ProtoImportKind.Option)));
        file.Messages.AddRange(from.Messages(4).Select(Message));
        file.Enums.AddRange(from.Messages(5).Select(Enum));
        file.Services.AddRange(from.Messages(6).Select(Service));
        file.Extensions.AddRange(from.Messages(7).Select(Extension));
        return file;

        ProtoImportKind KindOf(int index) => reexported.Contains(index) ? ProtoImportKind.Public
            : weak.Contains(index) ? ProtoImportKind.Weak
            : ProtoImportKind.Plain;
    }

    private ProtoMessage Message(Encoded from)
    {
        ProtoMessage message = new()
        {
            Name = from.Name(),
            Options = from.Options(7),
            IsMessageSet = from.Messages(7).Any(static options => options.Integer(1) != 0),
            IsMapEntry = from.Messages(7).Any(static options => options.Integer(7) != 0),
            Visibility = from.Enum<ProtoVisibility>(11),
        };
        message.Oneofs.AddRange(from.Messages(8).Select(static one => new ProtoOneof { Name = one.Name(), Options = one.Options(2) }));
        message.Fields.AddRange(from.Messages(2).Select(field => Field(field, message.Oneofs)));
        message.Messages.AddRange(from.Messages(3).Select(Message));
        message.Enums.AddRange(from.Messages(4).Select(Enum));
        message.ExtensionRanges.AddRange(from.Messages(5).Select(static range => Range(range, isInclusive: false)));
        message.Extensions.AddRange(from.Messages(6).Select(Extension));
        message.Reserved.Ranges.AddRange(from.Messages(9).Select(static range => Range(range, isInclusive: false)));
        message.Reserved.Names.AddRange(from.Texts(10).Select(ReservedName));
        return message;
    }

    private ProtoField Extension(Encoded from)
    {
        ProtoField field = Field(from, oneofs: []);
        field.ExtendeeName = CheckName(from.Text(2));
        return field;
    }

    private ProtoField Field(Encoded from, List<ProtoOneof> oneofs)
    {
        ProtoField field = new() { Name = from.Name(), Number = from.Integer(3), Options = from.Options(8), JsonName = from.Text(10) };
        ProtoType type = from.Enum<ProtoType>(5);
        field.SetType(from.Text(6) is { Length: > 0 } name ? name : type.ToString().ToLowerInvariant());
        if (type == ProtoType.Group && field.TypeName is not null && edition < ProtoEdition.Edition2023)
        {
            field.Type = type;
        }

        bool isProto3Optional = from.Integer(17) != 0;
        if (from.Integers(9).Any() && !isProto3Optional)
        {
            field.Oneof = oneofs.ElementAtOrDefault(from.Integer(9))
                ?? throw new SchemaException($"the oneof of the field '{field.Name}' is not defined");
        }

        field.Label = from.Enum<ProtoLabel>(4) switch
        {
            ProtoLabel.Repeated => ProtoLabel.Repeated,
            _ when field.Oneof is not null || edition >= ProtoEdition.Edition2023 => ProtoLabel.None,
            ProtoLabel.Required => ProtoLabel.Required,
            _ => isProto3Optional || edition == ProtoEdition.Proto2 ? ProtoLabel.Optional : ProtoLabel.None,
        };
        if (from.Bytes(7) is { } given)
        {
            field.Default = ProtoToken.OfString((type == ProtoType.Bytes ? ProtobufStrings.Unescape(Encoding.UTF8.GetString(given)) : given)
                ?? throw new SchemaException($"the default of the field '{field.Name}' has an invalid escape sequence"));
        }

        return field;
    }

    private ProtoEnum Enum(Encoded from)
    {
        ProtoEnum type = new() { Name = from.Name(), Options = from.Options(3), Visibility = from.Enum<ProtoVisibility>(6) };
        type.Values.AddRange(from.Messages(2).Select(
            static value => new ProtoEnumValue { Name = value.Name(), Number = value.Integer(2), Options = value.Options(3) }));
        type.Reserved.Ranges.AddRange(from.Messages(4).Select(static range => Range(range, isInclusive: true)));
        type.Reserved.Names.AddRange(from.Texts(5).Select(ReservedName));
        return type;
    }

    private string ReservedName(string name) => edition >= ProtoEdition.Edition2023 ? CheckName(name) : name;

    /// <summary>One encoded message of a descriptor, with its values by field number.</summary>
    private sealed class Encoded(ProtobufWire wire, ReadOnlyMemory<byte> bytes, int depth)
    {
        /// <summary>The deepest message can still have a map entry with its fields.</summary>
        private const int DepthMax = SchemaLimits.DepthMax + 2;

        private readonly ILookup<int, WireValue> _values = depth <= DepthMax
            ? wire.Read(bytes).ToLookup(static value => value.Number)
            : throw new SchemaException($"messages are nested more than {SchemaLimits.DepthMax} levels deep");

        public string Name() => CheckName(Text(1));

        public IEnumerable<int> Integers(int number) => Values(number, ProtoType.Int32).Select(static value => (int)value.Bits);

        public int Integer(int number) => Integers(number).LastOrDefault();

        public T Enum<T>(int number)
            where T : struct, Enum => (T)(object)Integer(number) is var value && System.Enum.IsDefined(value)
            ? value
            : throw new SchemaException($"field {number} has the unknown value {value}");

        public byte[]? Bytes(int number) => Values(number, ProtoType.Bytes).Select(static value => value.Bytes.ToArray()).LastOrDefault();

        public IEnumerable<string> Texts(int number) =>
            Values(number, ProtoType.String).Select(static value => Encoding.UTF8.GetString(value.Bytes.Span));

        public string? Text(int number) => Texts(number).LastOrDefault();

        public IEnumerable<Encoded> Messages(int number) =>
            Values(number, ProtoType.Message).Select(value => new Encoded(wire, value.Bytes, depth + 1));

        public ProtoOptions? Options(int number) => _values.Contains(number)
            ? new ProtoOptions { Encoded = Values(number, ProtoType.Message).SelectMany(static part => part.Bytes.ToArray()).ToArray() }
            : null;

        private IEnumerable<WireValue> Values(int number, ProtoType type) => _values[number].SelectMany(value => wire.Unpack(value, type));
    }
}
