using Google.Protobuf.Reflection;

namespace Walrus.Schemas;

/// <summary>
/// The descriptor of a <c>.proto</c> file. Also indexes the types of the file and its imports by full name, such as <c>.shop.Order</c>.
/// </summary>
internal sealed class ProtobufFile
{
    private readonly Dictionary<(string Message, int Number), (string Name, FieldDescriptorProto Field)> _extensions = [];
    private readonly Dictionary<(DescriptorProto Message, int Number), FieldDescriptorProto> _fields = [];
    private readonly Dictionary<(string Enum, int Number), string> _symbols = [];

    public ProtobufFile(FileDescriptorProto descriptor, IEnumerable<FileDescriptorProto> imports)
    {
        Descriptor = descriptor;
        foreach (FileDescriptorProto file in imports.Append(descriptor))
        {
            Index(ScopeOf(file), file.MessageTypes, file.EnumTypes, file.Extensions, depth: 0);
        }
    }

    public FileDescriptorProto Descriptor { get; }

    public Dictionary<string, DescriptorProto> Messages { get; } = new(StringComparer.Ordinal);

    public static string ScopeOf(FileDescriptorProto file) => file.Package.Length == 0 ? "" : "." + file.Package;

    /// <summary>
    /// Whether the field is in a oneof that the <c>.proto</c> text declares. The synthetic oneof of a proto3 <c>optional</c> field exists
    /// only in the descriptor, and does not count.
    /// </summary>
    public static bool IsInOneof(FieldDescriptorProto field) => field.ShouldSerializeOneofIndex() && !field.Proto3Optional;

    public FieldDescriptorProto? FindField(DescriptorProto message, int number) => _fields.GetValueOrDefault((message, number));

    public (string Name, FieldDescriptorProto Field)? FindExtension(string message, int number) =>
        _extensions.TryGetValue((message, number), out (string, FieldDescriptorProto) found) ? found : null;

    public string? FindSymbol(FieldDescriptorProto field, int number) => _symbols.GetValueOrDefault((field.TypeName, number));

    public DescriptorProto MessageOf(FieldDescriptorProto field) =>
        Messages.GetValueOrDefault(field.TypeName) ?? throw new SchemaException($"the type '{field.TypeName}' is not defined");

    /// <summary>Returns the key and value fields of a map field, or null if the field is not a map.</summary>
    public (FieldDescriptorProto Key, FieldDescriptorProto Value)? MapOf(FieldDescriptorProto field) =>
        Messages.GetValueOrDefault(field.TypeName) is { Options.MapEntry: true, Fields: [var key, var value] } ? (key, value) : null;

    private void Index(
        string scope, List<DescriptorProto> messages, List<EnumDescriptorProto> enums, List<FieldDescriptorProto> extensions, int depth)
    {
        SchemaException.Require(
            depth <= Limits.SchemaDepthMax && scope.Length <= Limits.SubjectBytesMax * 2,
            "a message's name is too long or nested too deeply");
        extensions.ForEach(field => _extensions[(field.Extendee, field.Number)] = ($"{scope}.{field.Name}"[1..], field));
        foreach (EnumDescriptorProto type in enums)
        {
            string name = $"{scope}.{type.Name}";
            type.Values.ForEach(value => _symbols.TryAdd((name, value.Number), value.Name));
        }

        foreach (DescriptorProto message in messages)
        {
            string name = $"{scope}.{message.Name}";
            Messages[name] = message;
            message.Fields.ForEach(field => _fields[(message, field.Number)] = field);
            Index(name, message.NestedTypes, message.EnumTypes, message.Extensions, depth + 1);
        }
    }
}
