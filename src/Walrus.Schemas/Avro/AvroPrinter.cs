using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>Prints parsed Avro types, regardless of whether the schema itself or one of its references has defined them.</summary>
/// <param name="into">The output.</param>
/// <param name="nameOf">
/// Returns the name to print for a use of a named type within a namespace, or null to print the type's definition there.
/// </param>
internal sealed class AvroPrinter(Utf8JsonWriter into, Func<AvroType, string, string?> nameOf)
{
    /// <summary>Prints a schema that needs no references. Each named type is defined at its first use.</summary>
    public static string Resolve(AvroType root)
    {
        HashSet<string> defined = new(StringComparer.Ordinal);
        return JsonText.Write(writer => new AvroPrinter(writer, NameOf).Print(root, space: ""));

        string? NameOf(AvroType type, string space) =>
            defined.Add(type.Name) ? null
            : type.Namespace.Length == 0 && defined.Contains($"{space}.{type.Name}") ? "." + type.Name
            : type.Name;
    }

    /// <summary>
    /// Prints the root, and then the sorted definitions of the named types that it uses. The list is flat, so a long chain of named types
    /// needs no deep recursion.
    /// </summary>
    public static string IdentityOf(AvroType root)
    {
        HashSet<AvroType> seen = [];
        Queue<AvroType> pending = [];
        SortedSet<string> definitions = new(StringComparer.Ordinal);
        string first = JsonText.Write(writer => new AvroPrinter(writer, NameOf).Print(root, space: ""));
        while (pending.TryDequeue(out AvroType? next))
        {
            definitions.Add(JsonText.Write(writer => new AvroPrinter(writer, NameOf).PrintDefinition(next, space: "")));
        }

        return string.Join('\n', definitions.Prepend(first));

        string NameOf(AvroType type, string space)
        {
            if (seen.Add(type))
            {
                pending.Enqueue(type);
            }

            return type.Name;
        }
    }

    /// <summary>Whether an attribute only states what holds without it. Avro's libraries omit such attributes.</summary>
    private static bool IsRedundant(JsonProperty attribute) =>
        (attribute.NameEquals("doc") && attribute.Value.ValueKind == JsonValueKind.Null)
        || (attribute.NameEquals("order") && JsonText.AsString(attribute.Value) == "ascending");

    private void Print(AvroType type, string space)
    {
        SchemaException.Require(into.CurrentDepth <= SchemaLimits.DepthMax, "the resolved schema is nested too deeply");
        if (type.Kind == AvroKind.Union)
        {
            into.WriteStartArray();
            foreach (AvroType branch in type.Members)
            {
                Print(branch, space);
            }

            into.WriteEndArray();
        }
        else if (type.Json.ValueKind == JsonValueKind.Undefined)
        {
            into.WriteStringValue(type.ToString());
        }
        else if (type.Name.Length > 0 && nameOf(type, space) is { } name)
        {
            into.WriteStringValue(name);
        }
        else
        {
            PrintDefinition(type, space);
        }
    }

    private void PrintDefinition(AvroType type, string space)
    {
        into.WriteStartObject();
        into.WriteString("type", type.Json.Find("type").AsString());
        if (type.Name.Length > 0)
        {
            PrintNamed(type, space);
        }
        else if (type.Members is [var member])
        {
            string attribute = type.Kind == AvroKind.Array ? "items" : "values";
            into.WritePropertyName(attribute);
            Print(member, space);
            PrintOthers(type.Json, "type", attribute);
        }
        else
        {
            JsonText.CopyProperties(type.Json.EnumerateObject().Where(static item => !item.NameEquals("type")), into, sorts: true);
        }

        into.WriteEndObject();
    }

    private void PrintNamed(AvroType type, string space)
    {
        into.WriteString("name", type.ShortName);
        if (type.Namespace != space)
        {
            into.WriteString("namespace", type.Namespace);
        }

        if (type.Kind == AvroKind.Record)
        {
            into.WriteStartArray("fields");
            foreach (AvroField field in type.Fields.Values)
            {
                into.WriteStartObject();
                into.WriteString("name", field.Name);
                into.WritePropertyName("type");
                Print(field.Type, type.Namespace);
                PrintOthers(field.Json, "name", "type", "aliases");
                PrintAliases(field.Aliases);
                into.WriteEndObject();
            }

            into.WriteEndArray();
        }

        PrintOthers(type.Json, "type", "name", "namespace", "fields", "aliases");
        PrintAliases([.. type.Aliases.Select(alias => alias.Contains('.') || type.Namespace.Length == 0 ? alias : "." + alias)]);
    }

    private void PrintAliases(IReadOnlyList<string> aliases)
    {
        if (aliases.Count == 0)
        {
            return;
        }

        into.WriteStartArray("aliases");
        foreach (string alias in aliases.Order(StringComparer.Ordinal))
        {
            into.WriteStringValue(alias);
        }

        into.WriteEndArray();
    }

    private void PrintOthers(JsonElement json, params string[] printed) => JsonText.CopyProperties(
        json.EnumerateObject().Where(item => !printed.Contains(item.Name, StringComparer.Ordinal) && !IsRedundant(item)),
        into,
        sorts: true);
}
