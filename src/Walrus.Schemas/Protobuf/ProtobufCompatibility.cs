namespace Walrus.Schemas;

/// <summary>Applies the Protobuf compatibility rules of Confluent's registry. Messages match by name, and fields by number.</summary>
internal sealed class ProtobufCompatibility(ProtoFile reader, ProtoFile writer, SchemaBudget budget)
{
    private readonly ProblemList _problems = [];
    private readonly HashSet<(ProtoMessage?, ProtoMessage)> _seen = [];
    private readonly Queue<(ProtoMessage? Read, ProtoMessage Written)> _pending = [];

    public ProblemList Check()
    {
        if (reader.Package != writer.Package)
        {
            string reason = $"the reader's package is '{reader.Package}', but the writer's is '{writer.Package}'";
            return new ProblemList { { new SchemaPath(null, "package"), reason } };
        }

        EnqueueNested(reader.Symbol, writer);
        while (_pending.TryDequeue(out (ProtoMessage? Read, ProtoMessage Written) next))
        {
            SchemaPath path = new(null, NameOf(next.Written)[1..]);
            if (next.Read is not null)
            {
                CheckMessage(next.Read, next.Written, path);
            }
            else
            {
                _problems.Add(path, "the reader lacks this message");
            }
        }

        return _problems;
    }

    /// <summary>Maps all field types that share an encoding to one representative type. Delimiting is compared separately.</summary>
    private static ProtoType EncodingOf(ProtoType type) => type switch
    {
        ProtoType.Int32 or ProtoType.Uint32 or ProtoType.Uint64 or ProtoType.Bool or ProtoType.Enum =>
            ProtoType.Int64,
        ProtoType.Sint32 => ProtoType.Sint64,
        ProtoType.String => ProtoType.Bytes,
        ProtoType.Sfixed32 => ProtoType.Fixed32,
        ProtoType.Sfixed64 => ProtoType.Fixed64,
        ProtoType.Group => ProtoType.Message,
        _ => type,
    };

    private string NameOf(ProtoMessage type)
    {
        string name = type.Symbol.ToString();
        budget.SpendOn(name);
        return name;
    }

    /// <summary>Pairs the writer's messages with those of the same name, which the reader may have moved to an import.</summary>
    private void EnqueueNested(ProtoSymbol? read, ProtoScope written)
    {
        foreach (ProtoMessage message in written.Messages.Where(static message => !message.IsMapEntry))
        {
            ProtoSymbol? same = read?.FindChild(message.Name);
            Enqueue(same?.Declarations.OfType<ProtoMessage>().MinBy(one => one.File == reader ? 0 : 1), message);
            EnqueueNested(same, message);
        }
    }

    private void Enqueue(ProtoMessage? read, ProtoMessage written)
    {
        if (_seen.Add((read, written)))
        {
            _pending.Enqueue((read, written));
        }
    }

    private void CheckMessage(ProtoMessage read, ProtoMessage written, SchemaPath path)
    {
        budget.Spend(1 + read.Fields.Count + written.Fields.Count);
        HashSet<string> readOneofs = [.. read.Oneofs.Select(static oneof => oneof.Name)];
        HashSet<ProtoOneof> keptOneofs = [.. written.Oneofs.Where(oneof => readOneofs.Contains(oneof.Name))];
        foreach (ProtoField old in written.Fields)
        {
            ProtoField? field = read.FindField(old.Number);
            if (field is null && old.Oneof is { } oneof && keptOneofs.Contains(oneof))
            {
                budget.SpendOn(oneof.Name);
                _problems.Add(path.Then(old.Name), $"the reader's oneof {oneof.Name} lacks this field");
            }

            if (field is not null)
            {
                CheckField(field, old, path.Then(field.Name));
            }
            else if (old.IsRequired)
            {
                _problems.Add(path.Then(old.Name), "the reader lacks this required field");
            }
        }

        foreach (ProtoField field in read.Fields)
        {
            if (field.IsRequired && written.FindField(field.Number) is null)
            {
                _problems.Add(path.Then(field.Name), "the writer lacks this required field");
            }
        }

        // A reader keeps only one field of a oneof. Data would be lost if the writer could set two of those fields in one message.
        foreach (IGrouping<ProtoOneof?, ProtoField> oneof in read.Fields.GroupBy(static field => field.Oneof))
        {
            string[] independent =
            [
                .. oneof.Select(field => written.FindField(field.Number)).OfType<ProtoField>()
                    .DistinctBy(static old => (ProtoDeclaration?)old.Oneof ?? old).Select(static old => old.Name),
            ];
            if (oneof.Key is not null && independent is [var first, var second, ..])
            {
                _problems.Add(path.Then(oneof.Key.Name),
                    $"the writer can set both {first} and {second}, but the reader's oneof allows only one of them");
            }
        }
    }

    private void CheckField(ProtoField read, ProtoField written, SchemaPath path)
    {
        bool isMessage = read.Type is ProtoType.Message or ProtoType.Group;
        if (read.Map is var (readKey, readValue) && written.Map is var (writtenKey, writtenValue))
        {
            CheckField(readKey, writtenKey, path.Then("key"));
            CheckField(readValue, writtenValue, path.Then("value"));
        }
        else if (EncodingOf(read.Type) != EncodingOf(written.Type) || (isMessage && NameOf(read.Message!) != NameOf(written.Message!)))
        {
            string reason = $"the writer's {written.TypeText} cannot be read as {read.TypeText}";
            budget.SpendOn(reason);
            _problems.Add(path, reason);
        }
        else if (isMessage && read.IsDelimited != written.IsDelimited)
        {
            _problems.Add(path, "a message field cannot change between the delimited (group) and the length-prefixed encoding");
        }
        else if (isMessage)
        {
            Enqueue(read.Message, written.Message!);
        }
        else if (EncodingOf(read.Type) != ProtoType.Bytes && read.IsRepeated != written.IsRepeated)
        {
            _problems.Add(path, "a numeric field cannot change between repeated and singular");
        }
    }
}
