using System.Globalization;
using System.Text;
using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace Walrus.Schemas;

/// <summary>
/// Prints Protobuf options as <c>.proto</c> text. Both standard and custom options are decoded from their binary form, using
/// <c>descriptor.proto</c> and its extensions.
/// </summary>
internal sealed class ProtobufOptions(ProtobufFile file)
{
    private static readonly Lazy<ProtobufFile> Standard =
        new(static () => ProtobufParser.Parse("syntax = \"proto3\"; import \"google/protobuf/descriptor.proto\";", []));

    private readonly ProtobufWire _wire = new();
    private readonly SchemaBudget _budget = new();

    /// <summary>Quotes a string literal.</summary>
    public static string Quote(string text) => Quote(text, static one => one < ' ');

    /// <summary>Returns the assignments of a descriptor's options, such as <c>deprecated = true</c>.</summary>
    public IEnumerable<string> Print(object? options) =>
        options is null ? [] : Print(".google.protobuf." + options.GetType().Name, ProtobufParser.Serialize(options), prefix: "");

    private static string Quote(string text, Func<char, bool> needsOctal) => '"' + string.Concat(text.Select(one => one switch
    {
        '"' or '\\' => $"\\{one}",
        '\n' => "\\n",
        _ when needsOctal(one) => "\\" + Convert.ToString(one, 8).PadLeft(3, '0'),
        _ => one.ToString(),
    })) + '"';

    private IEnumerable<string> Print(string message, ReadOnlyMemory<byte> bytes, string prefix)
    {
        foreach (IGrouping<int, WireValue> values in _wire.Read(bytes).OrderBy(static values => values.Key))
        {
            ProtobufFile standard = Standard.Value;
            FieldDescriptorProto? own =
                standard.Messages.TryGetValue(message, out DescriptorProto? type) ? standard.FindField(type, values.Key) : null;
            (string name, FieldDescriptorProto field) = own is not null ? (own.Name, own)
                : file.FindExtension(message, values.Key) is var (custom, extension) ? ($"({custom})", extension)
                : throw new SchemaException($"option {values.Key} of {message[1..]} is not defined: add a reference to its file");
            foreach (WireValue value in name == "uninterpreted_option" ? [] : _wire.Unpack(values, field.type))
            {
                IEnumerable<string> assignments = name == "features" && prefix.Length == 0
                    ? Print(field.TypeName, value.Bytes, "features.")
                    : [$"{prefix}{name} = {PrintValue(own is null ? file : standard, field, value)}"];
                foreach (string assignment in assignments)
                {
                    yield return assignment;
                }
            }
        }
    }

    private string PrintValue(ProtobufFile types, FieldDescriptorProto field, WireValue value) => _budget.Descend(() => field.type switch
    {
        FieldType.TypeMessage or FieldType.TypeGroup => "{ " + string.Concat(
            from values in _wire.Read(value.Bytes).OrderBy(static values => values.Key)
            let member = types.FindField(types.MessageOf(field), values.Key)
            where member is not null
            from one in _wire.Unpack(values, member.type)
            select $"{member.Name}: {PrintValue(types, member, one)} ") + "}",
        FieldType.TypeString => Quote(Encoding.UTF8.GetString(value.Bytes.Span)),
        FieldType.TypeBytes => Quote(Encoding.Latin1.GetString(value.Bytes.Span), static one => one is < ' ' or > '~'),
        FieldType.TypeBool => value.Bits == 0 ? "false" : "true",
        FieldType.TypeFloat or FieldType.TypeDouble => value.ToReal() switch
        {
            double.NaN => "nan",
            double.PositiveInfinity => "inf",
            double.NegativeInfinity => "-inf",
            var real => field.type == FieldType.TypeFloat
                ? ((float)real).ToString(CultureInfo.InvariantCulture)
                : real.ToString(CultureInfo.InvariantCulture),
        },
        _ => types.FindSymbol(field, (int)value.Bits) ?? value.ToInteger(field.type).ToString(CultureInfo.InvariantCulture),
    });
}
