namespace Walrus.Schemas;

/// <summary>A position in a schema. A linked list, so that descending into a field copies no text.</summary>
internal sealed class SchemaPath(SchemaPath? parent, string name)
{
    public int Depth { get; } = (parent?.Depth ?? 0) + 1;

    public SchemaPath Then(string next) => new(this, next);

    public override string ToString() => parent is null ? name : $"{parent}{(name.StartsWith('[') ? "" : ".")}{name}";
}

/// <summary>One reason why a reader schema cannot read data of a writer schema.</summary>
internal sealed record SchemaProblem(SchemaPath Path, string Reason)
{
    public override string ToString() => $"{Path}: {Reason}";
}

/// <summary>The problems that a compatibility check has found. Keeps only the first ten distinct problems.</summary>
internal sealed class ProblemList : List<SchemaProblem>
{
    private const int CountMax = 10;

    public void Add(SchemaPath path, string reason) => Include([new SchemaProblem(path, reason)]);

    public void Include(IEnumerable<SchemaProblem> problems) => AddRange([.. problems.Except(this).Take(CountMax - Count)]);
}
