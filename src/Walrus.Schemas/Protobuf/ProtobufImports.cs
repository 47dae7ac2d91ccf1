using Google.Protobuf.Reflection;

namespace Walrus.Schemas;

/// <summary>
/// Supplies imported <c>.proto</c> files from memory: a schema's references, and well-known files that serializers import without
/// registering them. The parser has the remaining <c>google/protobuf</c> and <c>google/type</c> files built in.
/// </summary>
internal sealed class ProtobufImports(List<(string Name, string Text)> dependencies) : IFileSystem
{
    /// <summary>Creates a parser that loads its imports from this instance.</summary>
    public FileDescriptorSet CreateSet()
    {
        FileDescriptorSet set = new() { FileSystem = this };
        set.AddImportPath("");
        return set;
    }

    public bool Exists(string path) => Find(path) is not null;

    public TextReader OpenText(string path) => new StringReader(Find(path) ?? "");

    private static string? WellKnown(string path) => path switch
    {
        "confluent/meta.proto" => """
            package confluent;
            import "google/protobuf/descriptor.proto";
            message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }
            extend google.protobuf.FileOptions { Meta file_meta = 1088; }
            extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
            extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
            extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
            extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
            """,
        "confluent/type/decimal.proto" or "confluent/types/decimal.proto" =>
            "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }",
        "google/type/decimal.proto" => "package google.type; message Decimal { string value = 1; }",
        "google/type/localized_text.proto" => "package google.type; message LocalizedText { string text = 1; string language_code = 2; }",
        "google/type/interval.proto" => """
            package google.type;
            import "google/protobuf/timestamp.proto";
            message Interval { google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2; }
            """,
        "google/type/phone_number.proto" => """
            package google.type;
            message PhoneNumber {
              message ShortCode { string region_code = 1; string number = 2; }
              oneof kind { string e164_number = 1; ShortCode short_code = 2; }
              string extension = 3;
            }
            """,
        _ => null,
    };

    private string? Find(string path) => dependencies.FindLast(item => item.Name == path).Text
        ?? (WellKnown(path) is { } body ? $"syntax = \"proto3\";\n{body}" : null);
}
