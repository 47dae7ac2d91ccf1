using System.Buffers.Text;

namespace Walrus.Schemas;

/// <summary>A schema's file after parsing, linking and the interpretation of its options.</summary>
internal sealed record ProtobufCompilation(ProtoFile File, ProtobufResolver Names)
{
    public static bool IsDescriptor(string text) => Base64.IsValid(text);

    /// <summary>Parses <c>.proto</c> text or a base64 descriptor.</summary>
    public static ProtoFile Parse(string text, SchemaBudget budget) => IsDescriptor(text)
        ? ProtobufDescriptorReader.Read(Convert.FromBase64String(text), budget)
        : ProtobufParser.Parse(ProtoFile.RootName, text, budget);

    public static ProtobufCompilation Of(string text, ProtobufLinker linker, SchemaBudget budget) =>
        Of(Parse(text, budget), linker, budget);

    public static ProtobufCompilation Of(ProtoFile file, ProtobufLinker linker, SchemaBudget budget)
    {
        ProtobufResolver names = linker.Link(file);
        if (LacksConfluentImport(file, names))
        {
            file.Imports.Add(new ProtoImport(ProtobufBuiltInFiles.ConfluentMeta, ProtoImportKind.Plain));
            names = linker.Link(file);
        }

        new ProtobufOptionInterpreter(linker, names, budget).Interpret(file);
        return new ProtobufCompilation(file, names);
    }

    public string Print(bool sorts) => new ProtobufPrinter(File, Names, sorts, omitsImplicit: false).Print();

    /// <summary>Prints without the option values that protoc omits, so that a text equals the descriptor that protoc makes of it.</summary>
    public string PrintIdentity(bool sorts) => new ProtobufPrinter(File, Names, sorts, omitsImplicit: true).Print();

    /// <summary>Kafka Connect uses options such as <c>(confluent.field_meta)</c> without the import that protoc needs.</summary>
    private static bool LacksConfluentImport(ProtoFile file, ProtobufResolver names) => file.AllDeclarations()
        .Where(static one => one.Declaration is not ProtoRange)
        .SelectMany(static one => one.Declaration.Options?.Syntax ?? [])
        .Where(static option => option.IsExtension && option.Name.TrimStart('.') is "confluent.file_meta" or "confluent.message_meta"
            or "confluent.field_meta" or "confluent.enum_meta" or "confluent.enum_value_meta")
        .Any(option => !names.IsVisible(option.Name, file.Symbol));
}
