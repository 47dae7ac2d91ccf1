using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>
/// A Protobuf schema. Its canonical text is printed from its declarations, so <c>.proto</c> text and the equivalent binary descriptor give
/// the same schema.
/// </summary>
internal sealed class ProtobufSchema(string text, string identity, ProtoFile? file, Func<LegacyIdentity>? findLegacy) : Schema(text)
{
    public override string Identity => identity;

    private protected override bool HasMessageTypes => true;

    private ProtoFile File => file ?? throw new SchemaException(Defect!);

    public static ProtobufSchema Parse(string text, List<(string Name, string Text)> dependencies, bool normalizes, SchemaBudget budget)
    {
        bool isDescriptor = ProtobufCompilation.IsDescriptor(text);
        ProtobufLinker linker = new(dependencies, budget);
        try
        {
            ProtobufCompilation compiled = ProtobufCompilation.Of(text, linker, budget);
            SchemaException.Require(!isDescriptor || linker.ImportDefect is null, linker.ImportDefect!);
            string? defect = isDescriptor ? null : new ProtobufValidator(compiled.File).Validate();
            string canonical = compiled.Print(normalizes);
            if (canonical != text)
            {
                // This validates a descriptor, and proves that the stored text can be parsed later.
                compiled = ProtobufCompilation.Of(canonical, linker, budget);
                string? canonicalDefect = new ProtobufValidator(compiled.File).Validate();
                (canonical, defect) = (compiled.Print(normalizes), defect ?? canonicalDefect);
            }

            string identity = compiled.PrintIdentity(normalizes);
            return new ProtobufSchema(canonical, identity, compiled.File, FindLegacy) { Defect = linker.ImportDefect ?? defect };
        }
        catch (SchemaException) when (linker.ImportDefect is { } defect && !budget.IsExhausted)
        {
            // Release 0.1.1536 stored such schemas, and a backup that contains one must still be restored.
            SchemaException.Require(!isDescriptor, defect);
            return new ProtobufSchema(text, text, file: null, findLegacy: null) { Defect = defect };
        }
        catch (SchemaException failure) when (!isDescriptor && !budget.IsExhausted)
        {
            // Release 0.1.1536 accepted the field numbers 008 and 010 side by side, for example. Such a text must find its version.
            if (CompileWithLegacyLiterals(text, dependencies, budget) is not { } legacy)
            {
                throw;
            }

            return new ProtobufSchema(text, legacy.PrintIdentity(normalizes), legacy.File, FindLegacy) { Defect = failure.Message };
        }

        LegacyIdentity FindLegacy() => ProtobufLegacyText.Of(text, dependencies, normalizes);
    }

    public override string? Serialize() => file is null ? null : Convert.ToBase64String(ProtobufDescriptorWriter.Write(file));

    public override LegacyIdentity? FindLegacyIdentity()
    {
        try
        {
            return findLegacy?.Invoke() is { } legacy && legacy.Identity != Identity ? legacy : null;
        }
        catch (SchemaException)
        {
            return null; // The altered text is invalid, so it was never stored.
        }
    }

    public override string MessageTypeOf(ReadOnlyMemory<byte> payload) =>
        (ReadMessageIndexes(new PayloadReader(payload)) ?? File.Messages[0]).FullName;

    public override IReadOnlyList<ReadOnlyMemory<byte>> FormsToSearch(ReadOnlyMemory<byte> payload, ReadOnlyMemory<byte> json)
    {
        return [In(JsonForm.None), In(JsonForm.WellKnownTypes), In(JsonForm.Standard)];

        ReadOnlyMemory<byte> In(JsonForm form) => TryDecode(payload, form, out ReadOnlyMemory<byte> decoded, out _) ? decoded : json;
    }

    private protected override ProblemList Compare(Schema writer, SchemaBudget budget) =>
        new ProtobufCompatibility(File, ((ProtobufSchema)writer).File, budget).Check();

    private protected override void Decode(ReadOnlyMemory<byte> payload, Utf8JsonWriter into, JsonForm form)
    {
        SchemaException.Require(File.Messages.Count > 0, "the schema defines no message type");
        PayloadReader from = new(payload);
        ProtoMessage? indexed = ReadMessageIndexes(from);

        // The KafkaJS serializer writes no message indexes. Without them, decode the whole payload as the file's first message type.
        (ProtoMessage message, ReadOnlyMemory<byte> bytes) = indexed is null ? (File.Messages[0], payload) : (indexed, from.Rest);
        if ((form & JsonForm.Standard) == JsonForm.None)
        {
            new ProtobufDecoder(into).Decode(message, bytes);
        }
        else
        {
            new ProtobufStandardJson(into, File, form).Decode(message, bytes);
        }
    }

    private protected override byte[] Encode(JsonElement value, string? messageType, SchemaBudget budget)
    {
        SchemaException.Require(File.Messages.Count > 0, "the schema defines no message type");
        (ProtoMessage? message, int[] indexes) = ListMessages(File, []).FirstOrDefault(one =>
            messageType is null || one.Message.FullName == messageType || one.Message.FullName == $"{File.Package}.{messageType}");
        if (message is null)
        {
            string known = string.Join(", ", ListMessages(File, []).Take(20).Select(static one => one.Message.FullName));
            throw new SchemaException($"the schema has no message type '{SchemaProblem.Excerpt(messageType!)}': use one of {known}");
        }

        List<byte> prefix = [];
        Array.ForEach(indexes is [0] ? indexes : [indexes.Length, .. indexes], index => prefix.AddZigzag(index));
        return [.. prefix, .. new ProtobufEncoder(File, budget).Encode(message, value, SchemaPath.Root).ToArray()];
    }

    /// <summary>Returns the messages in a scope at any depth, with their message indexes.</summary>
    private static IEnumerable<(ProtoMessage Message, int[] Indexes)> ListMessages(ProtoScope scope, int[] indexes) =>
        scope.Messages.Index().Where(static one => !one.Item.IsMapEntry)
            .SelectMany(one => ListMessages(one.Item, [.. indexes, one.Index]).Prepend((one.Item, [.. indexes, one.Index])));

    private static ProtobufCompilation? CompileWithLegacyLiterals(
        string text, List<(string Name, string Text)> dependencies, SchemaBudget budget)
    {
        try
        {
            if (ProtobufLegacyLiterals.Alter(text) is not { } altered)
            {
                return null;
            }

            ProtobufCompilation compiled = ProtobufCompilation.Of(altered, new ProtobufLinker(dependencies, budget), budget);
            _ = new ProtobufValidator(compiled.File).Validate();
            return compiled;
        }
        catch (SchemaException)
        {
            return null;
        }
    }

    /// <summary>
    /// Reads the message indexes, the prefix with which Confluent's wire format selects a message type in the file. Returns that type, or
    /// null if the bytes are not valid indexes.
    /// </summary>
    private ProtoMessage? ReadMessageIndexes(PayloadReader from)
    {
        long count = from.Rest.IsEmpty ? -1 : from.Zigzag();
        ProtoMessage? message = count == 0 ? File.Messages[0] : null;
        for (List<ProtoMessage> level = File.Messages; count > 0; count--, level = message.Messages)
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
