using System.Text;
using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;
using Label = Google.Protobuf.Reflection.FieldDescriptorProto.Label;

namespace Walrus.Schemas;

/// <summary>
/// Prints a descriptor as <c>.proto</c> text. Message types keep their order, because a serialized record identifies its type by index.
/// </summary>
internal sealed class ProtobufPrinter(ProtobufFile file, bool sorts)
{
    private const int FieldNumberMax = (1 << 29) - 1;

    private readonly ProtobufOptions _options = new(file);
    private readonly StringBuilder _text = new();
    private int _depth;

    /// <summary>Prints a file. With <paramref name="sorts"/>, imports are ordered by name, and fields and enum values by number.</summary>
    public static string Print(ProtobufFile file, bool sorts) => new ProtobufPrinter(file, sorts).Print(file.Descriptor);

    /// <summary>Returns a field's type name as written in <c>.proto</c> text.</summary>
    public static string TypeOf(FieldDescriptorProto field) =>
        field.TypeName.Length > 0 ? field.TypeName : field.type.ToString().Replace("Type", "", StringComparison.Ordinal).ToLowerInvariant();

    private static string Range(int first, int last, int max) => first == last ? $"{first}" : $"{first} to {(last >= max ? "max" : last)}";

    private static string Bracket(IEnumerable<string> options) => string.Join(", ", options) is { Length: > 0 } all ? $" [{all}]" : "";

    private static string DefaultJsonName(string name) => string.Concat(
        name.Split('_').Select(static (word, index) => index > 0 && word.Length > 0 ? char.ToUpperInvariant(word[0]) + word[1..] : word));

    private string Print(FileDescriptorProto proto)
    {
        Line(proto.Syntax == "editions"
            ? $"edition = \"{proto.Edition.ToString().Replace("Edition", "", StringComparison.Ordinal)}\";"
            : $"syntax = {ProtobufOptions.Quote(proto.Syntax.Length == 0 ? "proto2" : proto.Syntax)};");
        Lines(proto.Package.Length == 0 ? [] : [$"package {proto.Package};"]);
        HashSet<int> reexported = [.. proto.PublicDependencies ?? []];
        IEnumerable<string> imports = proto.Dependencies.Select(
            (name, index) => $"import {(reexported.Contains(index) ? "public " : "")}{ProtobufOptions.Quote(name)};");
        Lines(sorts ? imports.Order(StringComparer.Ordinal) : imports);
        Options(proto.Options);
        proto.MessageTypes.ForEach(message => Message($"message {message.Name}", message));
        proto.EnumTypes.ForEach(Enum);
        Extensions(proto.Extensions);
        proto.Services.ForEach(Service);
        return _text.ToString();
    }

    private void Message(string header, DescriptorProto message) => Block(header, () =>
    {
        Options(message.Options);
        Lines(message.ReservedRanges.Select(static range => $"reserved {Range(range.Start, range.End - 1, FieldNumberMax)};"));
        ReservedNames(message.ReservedNames);
        Lines(message.ExtensionRanges.Select(static range => $"extensions {Range(range.Start, range.End - 1, FieldNumberMax)};"));

        // A map or group field implicitly declares a nested message. The explicit nested messages are printed between such fields, so that
        // every nested message keeps its index.
        Dictionary<DescriptorProto,
        int> indexes = message.NestedTypes.Index().ToDictionary(static item => item.Item, static item => item.Index);
        FieldDescriptorProto[] fields = sorts && !message.Fields.Exists(field => DeclaredBy(field) is not null)
            ? [.. message.Fields.OrderBy(static field => field.Number)]
            : [.. message.Fields];
        HashSet<DescriptorProto?> declared = [.. fields.Select(DeclaredBy)];
        int printed = 0;
        foreach (IGrouping<int,
            FieldDescriptorProto> run in fields.GroupBy(static field => ProtobufFile.IsInOneof(field) ? ~field.OneofIndex : field.Number))
        {
            NestedUpTo(run.Select(DeclaredBy).Max(type => type is null ? 0 : indexes.GetValueOrDefault(type)));
            Fields(message, [.. run]);
        }

        NestedUpTo(message.NestedTypes.Count);
        message.EnumTypes.ForEach(Enum);
        Extensions(message.Extensions);

        void NestedUpTo(int end)
        {
            for (; printed < end; printed++)
            {
                if (message.NestedTypes[printed] is var nested && !declared.Contains(nested))
                {
                    Message($"message {nested.Name}", nested);
                }
            }
        }
    });

    private DescriptorProto? DeclaredBy(FieldDescriptorProto field) =>
        IsGroup(field) || file.MapOf(field) is not null ? file.MessageOf(field) : null;

    private bool IsGroup(FieldDescriptorProto field) => field.type == FieldType.TypeGroup && file.Descriptor.Syntax != "editions";

    private void Fields(DescriptorProto message, List<FieldDescriptorProto> fields)
    {
        if (!ProtobufFile.IsInOneof(fields[0]))
        {
            fields.ForEach(Field);
            return;
        }

        OneofDescriptorProto oneof = message.OneofDecls.ElementAtOrDefault(fields[0].OneofIndex)
            ?? throw new SchemaException($"the oneof of the field {message.Name}.{fields[0].Name} is not defined");
        Block($"oneof {oneof.Name}", () =>
        {
            Options(oneof.Options);
            fields.ForEach(Field);
        });
    }

    private void Field(FieldDescriptorProto field)
    {
        string label = field.label switch
        {
            Label.LabelRepeated => "repeated ",
            _ when ProtobufFile.IsInOneof(field) || file.Descriptor.Syntax == "editions" => "",
            Label.LabelRequired => "required ",
            _ => field.Proto3Optional || file.Descriptor.Syntax != "proto3" ? "optional " : "",
        };
        List<string> options = [.. _options.Print(field.Options)];
        if (field.JsonName.Length > 0 && field.JsonName != DefaultJsonName(field.Name) && field.Extendee.Length == 0)
        {
            options.Insert(0, $"json_name = {ProtobufOptions.Quote(field.JsonName)}");
        }

        if (field.ShouldSerializeDefaultValue())
        {
            // A descriptor stores the default value of a bytes field already escaped, so that value only needs quotes.
            options.Insert(0, "default = " + field.type switch
            {
                FieldType.TypeString => ProtobufOptions.Quote(field.DefaultValue),
                FieldType.TypeBytes => $"\"{field.DefaultValue}\"",
                _ => field.DefaultValue,
            });
        }

        string suffix = $" = {field.Number}{Bracket(options)}";
        if (IsGroup(field))
        {
            Message($"{label}group {file.MessageOf(field).Name}{suffix}", file.MessageOf(field));
            return;
        }

        Line($"{(file.MapOf(field) is var (key, value) ? $"map<{TypeOf(key)}, {TypeOf(value)}>" : label + TypeOf(field))} "
            + $"{field.Name}{suffix};");
    }

    private void Enum(EnumDescriptorProto type) => Block($"enum {type.Name}", () =>
    {
        Options(type.Options);
        Lines(type.ReservedRanges.Select(static range => $"reserved {Range(range.Start, range.End, int.MaxValue)};"));
        ReservedNames(type.ReservedNames);

        // The first enum value is the default, so it stays first when the values are sorted.
        Lines(type.Values.Take(1).Concat(type.Values.Skip(1).OrderBy(value => sorts ? value.Number : 0))
            .Select(value => $"{value.Name} = {value.Number}{Bracket(_options.Print(value.Options))};"));
    });

    private void Extensions(List<FieldDescriptorProto> fields) =>
        fields.ForEach(field => Block($"extend {field.Extendee}", () => Field(field)));

    private void Service(ServiceDescriptorProto service) => Block($"service {service.Name}", () =>
    {
        Options(service.Options);
        service.Methods.ForEach(method => Block(
            $"rpc {method.Name}({(method.ClientStreaming ? "stream " : "")}{method.InputType}) "
                + $"returns ({(method.ServerStreaming ? "stream " : "")}{method.OutputType})",
            () => Options(method.Options)));
    });

    private void ReservedNames(List<string> names) =>
        Lines(names.Select(name => $"reserved {(file.Descriptor.Syntax == "editions" ? name : ProtobufOptions.Quote(name))};"));

    private void Options(object? options) => Lines(_options.Print(options).Select(static option => $"option {option};"));

    private void Block(string header, Action body)
    {
        Line(_depth == 0 ? $"\n{header} {{" : $"{header} {{");
        SchemaException.Require(++_depth <= Limits.SchemaDepthMax, "messages are nested too deeply");
        body();
        _depth--;
        Line("}");
    }

    private void Lines(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            Line(line);
        }
    }

    private void Line(string line)
    {
        if (_text.Append(' ', 2 * _depth).Append(line).Append('\n').Length > Limits.SchemaBytesMax)
        {
            throw new SchemaException($"the schema exceeds {Limits.SchemaBytesMax} bytes when it is printed with full type names");
        }
    }
}
