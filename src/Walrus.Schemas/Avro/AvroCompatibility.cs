namespace Walrus.Schemas;

/// <summary>
/// Checks that a reader schema can read every value of a writer schema, using the schema resolution rules of the Avro specification.
/// </summary>
internal sealed class AvroCompatibility(SchemaBudget budget)
{
    private readonly ComparisonCache<(AvroType Reader, AvroType Writer)> _known = new(budget);

    public ProblemList Check(AvroType reader, AvroType writer, SchemaPath path) => budget.Descend(() =>
    {
        if (writer.Kind == AvroKind.Union)
        {
            ProblemList all = [];
            foreach (AvroType branch in writer.Members)
            {
                all.Include(Check(reader, branch, path));
            }

            return all;
        }

        return reader.Kind == AvroKind.Union ? CheckBranches(reader, writer, path)
            : !Resolves(reader, writer) ? new ProblemList { { path, $"the writer's {writer} cannot be read as {reader}" } }
            : reader.Kind is AvroKind.Array or AvroKind.Map ? Check(reader.Members[0], writer.Members[0], path.Then("[]"))
            : reader.Name.Length > 0 ? _known.GetOrAdd((reader, writer), () => CheckNamed(reader, writer, path))
            : [];
    });

    /// <summary>
    /// Whether the writer's type matches the reader's or can be promoted to it. Fields, symbols and items are not compared.
    /// </summary>
    private bool Resolves(AvroType reader, AvroType writer)
    {
        budget.Spend(1 + reader.Aliases.Count);
        return (reader.Kind, writer.Kind) switch
        {
            (AvroKind.Long, AvroKind.Int) or (AvroKind.Float, AvroKind.Int or AvroKind.Long) => true,
            (AvroKind.Double, AvroKind.Int or AvroKind.Long or AvroKind.Float) => true,
            (AvroKind.String, AvroKind.Bytes) or (AvroKind.Bytes, AvroKind.String) => true,
            _ => reader.Kind == writer.Kind
                && (reader.ShortName == writer.ShortName || reader.Aliases.Contains(writer.Name, StringComparer.Ordinal)),
        };
    }

    private ProblemList CheckBranches(AvroType union, AvroType writer, SchemaPath path) =>
        union.Members.Where(branch => Resolves(branch, writer))
            .Select(branch => Check(branch, writer, path))
            .MinBy(static problems => problems.Count)
        ?? new ProblemList { { path, $"the reader's union has no branch for the writer's {writer}" } };

    private ProblemList CheckNamed(AvroType reader, AvroType writer, SchemaPath path)
    {
        ProblemList problems = [];
        if (reader.Size != writer.Size)
        {
            problems.Add(path, $"the reader's {reader} has {reader.Size} bytes, and the writer's has {writer.Size}");
        }

        SpendOn(writer.Symbols.Keys);
        if (!reader.HasDefaultSymbol && writer.Symbols.Keys.FirstOrDefault(symbol => !reader.Symbols.ContainsKey(symbol)) is { } lost)
        {
            problems.Add(path, $"the reader's enum {reader} lacks the symbol {SchemaProblem.Excerpt(lost)} and has no default");
        }

        foreach (AvroField field in reader.Fields.Values)
        {
            SpendOn(field.Aliases.Prepend(field.Name));
            if (field.Aliases.Prepend(field.Name).FirstOrDefault(writer.Fields.ContainsKey) is { } name)
            {
                problems.Include(Check(field.Type, writer.Fields[name].Type, path.Then(field.Name)));
            }
            else if (!field.HasDefault)
            {
                problems.Add(path.Then(field.Name), "the writer lacks this field, and the reader has no default for it");
            }
        }

        return problems;
    }

    private void SpendOn(IEnumerable<string> names)
    {
        foreach (string name in names)
        {
            budget.SpendOn(name);
        }
    }
}
