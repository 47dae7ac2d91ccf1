using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>Converts JSON to Avro's binary encoding. It is the inverse of <see cref="AvroDecoder"/>, and fills in defaults.</summary>
internal sealed class AvroEncoder(SchemaBudget budget)
{
    private readonly List<byte> _bytes = [];

    /// <summary>True within a field's default, where the specification writes each byte as one character.</summary>
    private bool _isInDefault;

    /// <summary>Encodes a whole key or value. Confluent's serializers write top-level <c>bytes</c> without a length prefix.</summary>
    public byte[] EncodePayload(AvroType root, JsonElement value)
    {
        if (Write(root, value, SchemaPath.Root) is { } problem)
        {
            throw problem.ToException();
        }

        return root.Kind == AvroKind.Bytes ? AvroScalars.Bytes(root, value)! : [.. _bytes];
    }

    /// <summary>Orders a union's branches: those that keep a value exactly come before those that convert it.</summary>
    private static int RankOf(AvroType branch) => branch.Kind switch
    {
        AvroKind.Double => 2,
        AvroKind.Float => 3,
        AvroKind.Bytes or AvroKind.Fixed or AvroKind.Map => 1,
        _ => 0,
    };

    private static SchemaProblem Mismatch(AvroType type, JsonElement value, SchemaPath path) =>
        JsonText.AsString(value) is { } text && AvroScalars.FindTimeProblem(type, text) is { } problem
            ? new SchemaProblem(path, problem)
            : SchemaProblem.Expected(path, AvroScalars.Describe(type), value);

    private SchemaProblem? Write(AvroType type, JsonElement value, SchemaPath path) => budget.Descend(() =>
        (type.Kind, value.ValueKind) switch
        {
            (AvroKind.Union, _) => WriteUnion(type, value, path),
            (AvroKind.Record, JsonValueKind.Object) => WriteRecord(type, value, path),
            (AvroKind.Array, JsonValueKind.Array) =>
                WriteBlock([.. value.EnumerateArray().Index()], one => Write(type.Members[0], one.Item, path.Then(one.Index))),
            (AvroKind.Map, JsonValueKind.Object) => WriteBlock([.. value.EnumerateObject()], entry =>
            {
                WriteBytes(Encoding.UTF8.GetBytes(entry.Name), hasLength: true);
                return Write(type.Members[0], entry.Value, path.Then(entry.Name));
            }),
            _ => TryWriteScalar(type, value) ? null : Mismatch(type, value, path),
        });

    private SchemaProblem? WriteRecord(AvroType type, JsonElement value, SchemaPath path)
    {
        budget.Spend(value.GetPropertyCount());
        Dictionary<string, JsonElement> given =
            value.EnumerateObject().ToDictionary(static one => one.Name, static one => one.Value, StringComparer.Ordinal);
        if (!_isInDefault && given.Keys.FirstOrDefault(name => !type.Fields.ContainsKey(name)) is { } unknown)
        {
            return new SchemaProblem(path.Then(unknown), $"{type} has no such field");
        }

        return SchemaProblem.First(type.Fields.Values, field => given.TryGetValue(field.Name, out JsonElement member)
            ? Write(field.Type, member, path.Then(field.Name))
            : WriteDefault(field, path.Then(field.Name)));
    }

    private SchemaProblem? WriteDefault(AvroField field, SchemaPath path)
    {
        if (field.Json.Find("default") is not { } value)
        {
            return new SchemaProblem(path, "the field is missing, and has no default");
        }

        (bool wasInDefault, _isInDefault) = (_isInDefault, true);
        SchemaProblem? problem = Write(field.Type, value, path);
        _isInDefault = wasInDefault;
        return problem is null || wasInDefault
            ? problem
            : problem with { Reason = $"the field is missing, and its default is invalid: {problem.Reason}" };
    }

    /// <summary>Takes a plain value, or <c>{"type": value}</c> as in Avro's own JSON encoding.</summary>
    private SchemaProblem? WriteUnion(AvroType type, JsonElement value, SchemaPath path)
    {
        budget.Spend(type.Members.Count);
        (int start, SchemaProblem? deepest) = (_bytes.Count, null);
        if (!_isInDefault && value.ValueKind == JsonValueKind.Object && value.GetPropertyCount() == 1)
        {
            JsonProperty only = value.EnumerateObject().First();
            if (type.Members.Index().Any(branch => only.NameEquals(branch.Item.ToString()) && TryWrite(branch.Index, only.Value)))
            {
                return null;
            }
        }

        AvroType? chosen = null;
        foreach ((int index, AvroType branch) in type.Members.Index().OrderBy(one => _isInDefault ? 0 : RankOf(one.Item)))
        {
            // Two records or enums can have the same JSON and different meanings, such as Created and Cancelled.
            bool isRival = !_isInDefault && branch.Kind == chosen?.Kind;
            if ((chosen is null || isRival) && TryWrite(index, value))
            {
                chosen = chosen is null
                    ? branch
                    : throw new SchemaProblem(path, $"the value fits {chosen} and {branch}: write {{\"TYPE\": value}}").ToException();
                start = _bytes.Count;
            }
        }

        return chosen is null ? deepest ?? Mismatch(type, value, path) : null;

        bool TryWrite(int index, JsonElement member)
        {
            _bytes.AddZigzag(index);
            if (Write(type.Members[index], member, path) is not { } problem)
            {
                return true;
            }

            CollectionsMarshal.SetCount(_bytes, start);
            deepest = problem.Path.Depth > (deepest?.Path ?? path).Depth ? problem : deepest;
            return false;
        }
    }

    private SchemaProblem? WriteBlock<T>(T[] items, Func<T, SchemaProblem?> write)
    {
        budget.Spend(items.Length);
        if (items.Length > 0)
        {
            _bytes.AddZigzag(items.Length);
        }

        SchemaProblem? problem = SchemaProblem.First(items, write);
        _bytes.AddZigzag(0);
        return problem;
    }

    private bool TryWriteScalar(AvroType type, JsonElement value)
    {
        budget.SpendOn(JsonScalars.TextOf(value));
        string? text = JsonText.AsString(value);
        switch (type.Kind)
        {
            case AvroKind.Null:
                return value.ValueKind == JsonValueKind.Null;
            case AvroKind.Boolean when value.ValueKind is JsonValueKind.True or JsonValueKind.False:
                _bytes.Add((byte)(value.GetBoolean() ? 1 : 0));
                return true;
            case AvroKind.Int or AvroKind.Long when AvroScalars.Integer(type, value) is { } number:
                _bytes.AddZigzag(number);
                return true;
            case AvroKind.Float or AvroKind.Double when JsonScalars.Real(value, type.Kind == AvroKind.Float) is { } real:
                _bytes.AddRange(type.Kind == AvroKind.Float ? BitConverter.GetBytes((float)real) : BitConverter.GetBytes(real));
                return true;
            case AvroKind.String when text is not null:
                WriteBytes(Encoding.UTF8.GetBytes(text), hasLength: true);
                return _isInDefault || type.LogicalType != "uuid" || Guid.TryParseExact(text, "D", out _);
            case AvroKind.Enum when text is not null && type.Symbols.IndexOf(text) is >= 0 and var index:
                _bytes.AddZigzag(index);
                return true;
            case AvroKind.Bytes or AvroKind.Fixed when BytesOf(type, value) is { } bytes:
                WriteBytes(bytes, hasLength: type.Kind == AvroKind.Bytes);
                return type.Kind == AvroKind.Bytes || bytes.Length == type.Size;
            default:
                return false;
        }
    }

    private byte[]? BytesOf(AvroType type, JsonElement value) =>
        _isInDefault && JsonText.AsString(value) is { } text ? Encoding.Latin1.GetBytes(text) : AvroScalars.Bytes(type, value);

    private void WriteBytes(byte[] bytes, bool hasLength)
    {
        SchemaException.Require(_bytes.Count + bytes.Length <= Schema.DecodedBytesMax, "the encoded value exceeds 8 MiB");
        if (hasLength)
        {
            _bytes.AddZigzag(bytes.Length);
        }

        _bytes.AddRange(bytes);
    }
}
