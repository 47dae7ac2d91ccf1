using System.Text;
using System.Text.RegularExpressions;

namespace Walrus.Client.Tests.Generated;

/// <summary>A type in C#. A usual one has only what domain models commonly have.</summary>
/// <param name="Name">How the source names it.</param>
/// <param name="Value">Returns an expression of the type for an expression of a number. Other numbers give other values.</param>
/// <param name="IsUsual">Whether its values must arrive.</param>
/// <param name="Depth">How deeply it nests drawn types.</param>
internal sealed record DrawnType(string Name, Func<string, string> Value, bool IsUsual = true, int Depth = 0)
{
    public string Source { get; init; } = "";
}

/// <summary>Draws records, classes and structs. Each has a method <c>Make(int)</c>, and may contain the earlier ones.</summary>
internal sealed class TypeDraw(int seed)
{
    private static readonly DrawnType[] Scalars =
    [
        new("int", static n => n), new("string", static n => $"(\"text \" + ({n}))"), new("decimal", static n => $"(({n}) / 4m)"),
        new("Guid", static n => $"new Guid({n}, 0, 0, new byte[8])"), new("DateTime", static n => $"DateTime.UnixEpoch.AddDays({n})"),
        new("DayOfWeek", static n => $"(DayOfWeek)(({n}) % 6 + 1)"), new("long?", static n => $"(long?)({n})"),
        new("object", static n => $"(object)({n})", IsUsual: false), new("BigInteger", static n => $"new BigInteger({n})", IsUsual: false),
    ];

    /// <summary>T stands for the item's type, and X and Y for two items.</summary>
    private static readonly (string Type, string Value, bool IsUsual)[] Collections =
    [
        ("T[]", "new T[] { X, Y }", true), ("List<T>", "new List<T> { X, Y }", true), ("IList<T>", "new List<T> { X, Y }", true),
        ("IReadOnlyList<T>", "new List<T> { X, Y }", true), ("IEnumerable<T>", "new List<T> { X, Y }", true),
        ("IReadOnlyCollection<T>", "new List<T> { X, Y }", true), ("HashSet<T>", "new HashSet<T> { X, Y }", true),
        ("IReadOnlySet<T>", "new HashSet<T> { X, Y }", true), ("Queue<T>", "new Queue<T>([X, Y])", true),
        ("Stack<T>", "new Stack<T>([X, Y])", true), ("ConcurrentStack<T>", "new ConcurrentStack<T>([X, Y])", true),
        ("LinkedList<T>", "new LinkedList<T>([X, Y])", true), ("Collection<T>", "new Collection<T> { X, Y }", true),
        ("ImmutableArray<T>", "ImmutableArray.Create<T>(X, Y)", true), ("ImmutableList<T>", "ImmutableList.Create<T>(X, Y)", true),
        ("ImmutableHashSet<T>", "ImmutableHashSet.Create<T>(X, Y)", true), ("ValueTuple<T, T>", "new ValueTuple<T, T>(X, Y)", true),
        ("Dictionary<string, T>", "new Dictionary<string, T> { [\"a\"] = X, [\"b\"] = Y }", true),
        ("IReadOnlyDictionary<int, T>", "new Dictionary<int, T> { [1] = X, [2] = Y }", true),
        ("SortedDictionary<string, T>", "new SortedDictionary<string, T> { [\"b\"] = X, [\"a\"] = Y }", true),
        ("ImmutableStack<T>", "ImmutableStack.Create<T>(X, Y)", false), ("ConcurrentBag<T>", "new ConcurrentBag<T> { X, Y }", false),
        ("ReadOnlyCollection<T>", "new ReadOnlyCollection<T>([X, Y])", false),
    ];

    /// <summary>A constructor assigns the target. The member is named M.</summary>
    private static readonly (string Source, string Target, bool IsUsual)[] Members =
    [
        ("public T M { get; set; }", "M", true), ("public T M { get; init; }", "M", true), ("public T M { get; }", "M", true),
        ("public T M { get; private set; }", "M", true), ("public T M { get; internal set; }", "M", true),
        ("public T M { get; private init; }", "M", true), ("public T M { get => field; private set => field = value; }", "M", true),
        ("public T M;", "M", true), ("public readonly T M;", "M", true), ("[JsonInclude] internal T M;", "M", true),
        ("private readonly T _M; public T M => _M;", "_M", true),
        ("private readonly T behindM; public T M => behindM;", "behindM", false),
    ];

    private static readonly string[] Kinds = ["class", "sealed class", "record", "sealed record", "struct", "record struct"];

    private readonly Random _random = new(seed);
    private readonly List<DrawnType> _drawn = [];

    public DrawnType Next()
    {
        string name = $"Type{_drawn.Count}";
        string kind = Pick(Kinds);
        DrawnType[] types = [.. Enumerable.Range(0, _random.Next(1, 4)).Select(_ => DrawMemberType())];
        bool isUsual = Array.TrueForAll(types, static type => type.IsUsual);
        string values = string.Join(", ", types.Select(static (type, index) => type.Value($"n + {index}")));
        string make = $"public static {name} Make(int n) => new({values});";
        string source = kind.Contains("record", StringComparison.Ordinal) && _random.Next(2) == 0
            ? $"public {kind} {name}({Parameters(types, "Part")}) {{ {make} }}"
            : $"public {kind} {name} {{ {DrawBody(name, kind, types, ref isUsual)} {make} }}";
        DrawnType drawn = new(name, n => $"{name}.Make({n})", isUsual, 1 + types.Max(static type => type.Depth)) { Source = source };
        _drawn.Add(drawn);
        return drawn;
    }

    private static string Parameters(DrawnType[] types, string prefix) =>
        string.Join(", ", types.Select((type, index) => $"{type.Name} {prefix}{index}"));

    private static string Fill(string template, params (string Word, string Text)[] words) => Regex.Replace(
        template,
        @"(?<![A-Z])(T|X|Y|M)\b",
        found => Array.Find(words, word => word.Word == found.Value).Text,
        RegexOptions.ExplicitCapture,
        Timeout.InfiniteTimeSpan);

    private string DrawBody(string name, string kind, DrawnType[] types, ref bool isUsual)
    {
        StringBuilder members = new();
        StringBuilder assignments = new();
        string parameter = Pick(["part", "value"]);
        for (int index = 0; index < types.Length; index++)
        {
            (string source, string target, bool isUsualMember) = Pick(Members);
            isUsual &= isUsualMember;
            members.AppendLine(Fill(source, ("T", types[index].Name), ("M", $"Part{index}")));
            assignments.Append($"this.{Fill(target, ("M", $"Part{index}"))} = {parameter}{index}; ");
        }

        string[] others = ["", $"public {name}() {{ }}", $"public {name}(bool a, bool b) {{ }}", $"private {name}() {{ }}"];
        string other = Pick(kind.Contains("struct", StringComparison.Ordinal) ? others[..^1] : others);
        string access = other.Contains("bool", StringComparison.Ordinal) ? "public" : Pick(["public", "private"]);
        return $"{members} {other} {access} {name}({Parameters(types, parameter)}) {{ {assignments}}}";
    }

    private DrawnType DrawMemberType()
    {
        DrawnType[] shallow = [.. _drawn.Where(static type => type.Depth < 3 && type.IsUsual)];
        DrawnType item = shallow.Length > 0 && _random.Next(5) < 2 ? Pick(shallow) : Pick(Scalars);
        if (_random.Next(2) == 0)
        {
            return item;
        }

        (string type, string value, bool isUsual) = Pick(Collections);
        return new(
            Fill(type, ("T", item.Name)),
            n => Fill(value, ("T", item.Name), ("X", item.Value($"{n} + 1")), ("Y", item.Value($"{n} + 2"))),
            isUsual && item.IsUsual,
            item.Depth);
    }

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];
}
