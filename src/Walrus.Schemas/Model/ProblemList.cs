using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>A position in a schema. A linked list, so that descending into a field copies no text.</summary>
internal sealed class SchemaPath(SchemaPath? parent, string name)
{
    private readonly SchemaPath? _parent = parent;
    private readonly string _name = name;

    public static SchemaPath Root { get; } = new(null, "$");

    public int Depth { get; } = (parent?.Depth ?? 0) + 1;

    public SchemaPath Then(string next) => new(this, next);

    public SchemaPath Then(int index) => new(this, $"[{index}]");

    public override string ToString()
    {
        Stack<string> parts = [];
        for (SchemaPath? at = this; at is not null; at = at._parent)
        {
            parts.Push((at._parent is null || at._name.StartsWith('[') ? "" : ".") + SchemaProblem.Excerpt(at._name));
        }

        return string.Concat(parts);
    }
}

/// <summary>One reason why a reader schema cannot read data of a writer schema, or why a value does not fit a schema.</summary>
internal sealed record SchemaProblem(SchemaPath Path, string Reason)
{
    private const int ExcerptCharsMax = 200;

    /// <summary>Shortens a client's text for a message.</summary>
    public static string Excerpt(string text) => text.Length <= ExcerptCharsMax ? text : text[..ExcerptCharsMax] + "…";

    public static SchemaProblem Expected(SchemaPath path, string expected, JsonElement actual)
    {
        string found = actual.ValueKind switch
        {
            JsonValueKind.Object => "an object",
            JsonValueKind.Array => "an array",
            _ => Excerpt(actual.GetRawText()),
        };
        return new(path, $"expected {Excerpt(expected)}, but found {found}");
    }

    /// <summary>Checks items in order, and returns the first problem.</summary>
    public static SchemaProblem? First<T>(IEnumerable<T> items, Func<T, SchemaProblem?> check) =>
        items.Select(check).FirstOrDefault(static problem => problem is not null);

    public SchemaException ToException() => new(ToString());

    public override string ToString() => $"{Path}: {Reason}";
}

/// <summary>The problems that a compatibility check has found. Keeps only the first ten distinct problems.</summary>
internal sealed class ProblemList : List<SchemaProblem>
{
    private const int CountMax = 10;

    /// <summary>The estimated memory for keeping this list as the result of one comparison.</summary>
    public long Bytes => 160 + this.Sum(static problem => 128L + (sizeof(char) * problem.Reason.Length));

    public void Add(SchemaPath path, string reason) => Include([new SchemaProblem(path, reason)]);

    public void Include(IEnumerable<SchemaProblem> problems)
    {
        foreach (SchemaProblem problem in problems)
        {
            if (Count < CountMax && !Contains(problem))
            {
                Add(problem);
            }
        }
    }
}
