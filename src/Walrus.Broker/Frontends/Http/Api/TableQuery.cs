namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>Applies the parameters that all lists share: find, only, order, reverse, offset and limit.</summary>
internal static class TableQuery
{
    /// <summary>Maximum page size for topics, groups and entries.</summary>
    public const int PageItemsMax = 500;

    /// <summary>Default page size.</summary>
    public const int PageItemsDefault = 50;

    private static readonly Comparer<IComparable?> Natural = Comparer<IComparable?>.Create(static (left, right) =>
        left is string text ? string.CompareOrdinal(text, (string?)right) : Comparer<IComparable>.Default.Compare(right, left));

    /// <summary>Keeps the rows that have the text of <c>find</c> in any of the columns.</summary>
    public static IEnumerable<T> Find<T>(this IEnumerable<T> rows, ApiCall call, params Func<T, string>[] columns) =>
        call.Parameter("find")?.Trim() is { } text
            ? rows.Where(row => columns.Any(column => column(row).Contains(text, StringComparison.OrdinalIgnoreCase)))
            : rows;

    public static IEnumerable<T> Only<T>(this IEnumerable<T> rows, ApiCall call, params (string Name, Func<T, bool> Keeps)[] filters) =>
        Choose(call, "only", filters) is { } keeps ? rows.Where(keeps) : rows;

    /// <summary>Text ascends, and other values descend. The first column is the default, and breaks ties.</summary>
    public static T[] Sort<T>(this IEnumerable<T> rows, ApiCall call, params (string Name, Func<T, IComparable?> Key)[] columns)
    {
        IEnumerable<T> sorted = rows.OrderBy(Choose(call, "order", columns) ?? columns[0].Key, Natural).ThenBy(columns[0].Key, Natural);
        return [.. call.Parameter("reverse") == "true" ? sorted.Reverse() : sorted];
    }

    public static T[] Page<T>(this IEnumerable<T> rows, ApiCall call) =>
    [
        .. rows.Skip(call.Number("offset", 0, 0, int.MaxValue)).Take(call.Number("limit", PageItemsDefault, 1, PageItemsMax)),
    ];

    private static T? Choose<T>(ApiCall call, string parameter, (string Name, T Value)[] choices)
        where T : class => call.Parameter(parameter) is not { } name ? null
        : Array.Find(choices, choice => choice.Name == name).Value ?? throw new ApiException(
            400, $"the parameter '{parameter}' must be one of {string.Join(", ", choices.Select(static choice => choice.Name))}");
}
