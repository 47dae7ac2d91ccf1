using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;
using Label = Google.Protobuf.Reflection.FieldDescriptorProto.Label;

namespace Walrus.Schemas;

/// <summary>Applies the Protobuf compatibility rules of Confluent's registry. Messages match by name, and fields by number.</summary>
internal sealed class ProtobufCompatibility(ProtobufFile reader, ProtobufFile writer, SchemaBudget budget)
{
    private readonly ProblemList _problems = [];
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly Queue<string> _pending = [];

    public ProblemList Check()
    {
        if (reader.Descriptor.Package != writer.Descriptor.Package)
        {
            string reason = $"the reader's package is '{reader.Descriptor.Package}', but the writer's is '{writer.Descriptor.Package}'";
            return new ProblemList { { new SchemaPath(null, "package"), reason } };
        }

        Enqueue(ProtobufFile.ScopeOf(writer.Descriptor), writer.Descriptor.MessageTypes);
        while (_pending.TryDequeue(out string? name))
        {
            SchemaPath path = new(null, name[1..]);
            if (reader.Messages.TryGetValue(name, out DescriptorProto? message))
            {
                CheckMessage(message, writer.Messages[name], path);
            }
            else
            {
                _problems.Add(path, "the reader lacks this message");
            }
        }

        return _problems;
    }

    /// <summary>Maps all field types that share an encoding to one representative type.</summary>
    private static FieldType EncodingOf(FieldType type) => type switch
    {
        FieldType.TypeInt32 or FieldType.TypeUint32 or FieldType.TypeUint64 or FieldType.TypeBool or FieldType.TypeEnum =>
            FieldType.TypeInt64,
        FieldType.TypeSint32 => FieldType.TypeSint64,
        FieldType.TypeString => FieldType.TypeBytes,
        FieldType.TypeSfixed32 => FieldType.TypeFixed32,
        FieldType.TypeSfixed64 => FieldType.TypeFixed64,
        _ => type,
    };

    private static string? OneofOf(DescriptorProto message, FieldDescriptorProto? field) =>
        field is not null && ProtobufFile.IsInOneof(field) ? message.OneofDecls[field.OneofIndex].Name : null;

    private void Enqueue(string scope, List<DescriptorProto> messages)
    {
        foreach (DescriptorProto message in messages.Where(static message => message.Options?.MapEntry != true))
        {
            Enqueue($"{scope}.{message.Name}");
            Enqueue($"{scope}.{message.Name}", message.NestedTypes);
        }
    }

    private void Enqueue(string message)
    {
        if (_seen.Add(message))
        {
            _pending.Enqueue(message);
        }
    }

    private void CheckMessage(DescriptorProto read, DescriptorProto written, SchemaPath path)
    {
        budget.Spend(1 + read.Fields.Count + written.Fields.Count);
        HashSet<string?> readOneofs = [.. read.Fields.Select(field => OneofOf(read, field))];
        foreach (FieldDescriptorProto old in written.Fields)
        {
            FieldDescriptorProto? field = reader.FindField(read, old.Number);
            if (OneofOf(written, old) is { } oneof && readOneofs.Contains(oneof) && OneofOf(read, field) != oneof)
            {
                _problems.Add(path.Then(old.Name), $"the reader's oneof {oneof} lacks this field");
            }

            if (field is not null)
            {
                CheckField(field, old, path.Then(field.Name));
            }
            else if (old.label == Label.LabelRequired)
            {
                _problems.Add(path.Then(old.Name), "the reader lacks this required field");
            }
        }

        foreach (FieldDescriptorProto field in read.Fields)
        {
            if (field.label == Label.LabelRequired && writer.FindField(written, field.Number) is null)
            {
                _problems.Add(path.Then(field.Name), "the writer lacks this required field");
            }
        }

        // A reader keeps only one field of a oneof. Data would be lost if the writer could set two of those fields in one message.
        foreach (IGrouping<int,
            FieldDescriptorProto> oneof in read.Fields.Where(ProtobufFile.IsInOneof).GroupBy(static field => field.OneofIndex))
        {
            string[] independent =
            [
                .. oneof.Select(field => writer.FindField(written, field.Number)).OfType<FieldDescriptorProto>()
                    .DistinctBy(static old => ProtobufFile.IsInOneof(old) ? ~old.OneofIndex : old.Number).Select(static old => old.Name),
            ];
            if (independent is [var first, var second, ..])
            {
                _problems.Add(path.Then(read.OneofDecls[oneof.Key].Name),
                    $"the writer can set both {first} and {second}, but the reader's oneof allows only one of them");
            }
        }
    }

    private void CheckField(FieldDescriptorProto read, FieldDescriptorProto written, SchemaPath path)
    {
        bool isMessage = read.type is FieldType.TypeMessage or FieldType.TypeGroup;
        if (reader.MapOf(read) is var (readKey, readValue) && writer.MapOf(written) is var (writtenKey, writtenValue))
        {
            CheckField(readKey, writtenKey, path.Then("key"));
            CheckField(readValue, writtenValue, path.Then("value"));
        }
        else if (EncodingOf(read.type) != EncodingOf(written.type) || (isMessage && read.TypeName != written.TypeName))
        {
            _problems.Add(path, $"the writer's {ProtobufPrinter.TypeOf(written)} cannot be read as {ProtobufPrinter.TypeOf(read)}");
        }
        else if (isMessage)
        {
            Enqueue(written.TypeName);
        }
        else if (
            EncodingOf(read.type) != FieldType.TypeBytes && (read.label == Label.LabelRepeated) != (written.label == Label.LabelRepeated))
        {
            _problems.Add(path, "a numeric field cannot change between repeated and singular");
        }
    }
}
