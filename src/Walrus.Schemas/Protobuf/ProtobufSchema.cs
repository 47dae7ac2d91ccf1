using System.Buffers.Text;
using System.Text.Json;
using Google.Protobuf.Reflection;

namespace Walrus.Schemas;

/// <summary>
/// A Protobuf schema. Its canonical text is printed from its descriptor, so <c>.proto</c> text and the equivalent binary descriptor give
/// the same schema.
/// </summary>
internal sealed class ProtobufSchema(string text, ProtobufFile? file) : Schema(text)
{
    private ProtobufFile File => file ?? throw new SchemaException(Defect!);

    public static ProtobufSchema Parse(string text, List<(string Name, string Text)> dependencies, bool normalizes)
    {
        bool isDescriptor = Base64.IsValid(text);
        if (!isDescriptor && ProtobufParser.FindImportProblem(text, dependencies) is { } defect)
        {
            // Release f129492a stored such schemas, and a backup that contains one must still be restored.
            return new ProtobufSchema(ProtobufParser.StripComments(text), file: null) { Defect = defect };
        }

        ProtobufFile given = isDescriptor
            ? ProtobufParser.ParseDescriptor(Convert.FromBase64String(text), dependencies)
            : ProtobufParser.Parse(text, dependencies);
        string canonical = ProtobufPrinter.Print(given, normalizes);
        if (canonical != text && ProtobufParser.FindImportProblem(canonical, dependencies) is { } problem)
        {
            throw new SchemaException(problem);
        }

        // Parse the canonical text again if it differs from the input. This validates input that came as a binary descriptor, and proves
        // that the stored text can be parsed later.
        return new ProtobufSchema(canonical, canonical == text ? given : ProtobufParser.Parse(canonical, dependencies));
    }

    public override string? Serialize() => file is null ? null : Convert.ToBase64String(ProtobufParser.Serialize(File.Descriptor));

    private protected override ProblemList Compare(Schema writer, SchemaBudget budget) =>
        new ProtobufCompatibility(File, ((ProtobufSchema)writer).File, budget).Check();

    private protected override void Decode(ReadOnlyMemory<byte> payload, Utf8JsonWriter into)
    {
        SchemaException.Require(File.Descriptor.MessageTypes.Count > 0, "the schema defines no message type");
        PayloadReader from = new(payload);
        DescriptorProto? indexed = ReadMessageIndexes(from);

        // The KafkaJS serializer writes no message indexes. Without them, decode the whole payload as the file's first message type.
        new ProtobufDecoder(File, into).Decode(indexed ?? File.Descriptor.MessageTypes[0], indexed is null ? payload : from.Rest);
    }

    /// <summary>
    /// Reads the message indexes, the prefix with which Confluent's wire format selects a message type in the file. Returns that type, or
    /// null if the bytes are not valid indexes.
    /// </summary>
    private DescriptorProto? ReadMessageIndexes(PayloadReader from)
    {
        long count = from.Rest.IsEmpty ? -1 : from.Zigzag();
        DescriptorProto? message = count == 0 ? File.Descriptor.MessageTypes[0] : null;
        for (List<DescriptorProto> level = File.Descriptor.MessageTypes; count > 0; count--, level = message.NestedTypes)
        {
            long index = from.Rest.IsEmpty ? -1 : from.Zigzag();
            if (index < 0 || index >= level.Count)
            {
                return null;
            }

            message = level[(int)index];
        }

        return message;
    }
}
