namespace Walrus.Schemas;

/// <summary>
/// Remembers the problems of each pair of a reader's and a writer's type. A pair is assumed to be compatible while it is being compared,
/// which ends the recursion for types that refer to themselves.
/// </summary>
internal sealed class ComparisonCache<TPair>(SchemaBudget budget)
    where TPair : notnull
{
    /// <summary>The value is null while the pair is being compared.</summary>
    private readonly Dictionary<TPair, ProblemList?> _results = [];
    private readonly HashSet<TPair> _assumed = [];
    private readonly Stack<TPair> _compatible = [];

    public ProblemList GetOrAdd(TPair pair, Func<ProblemList> compare)
    {
        if (_results.TryGetValue(pair, out ProblemList? known))
        {
            if (known is null)
            {
                _assumed.Add(pair);
            }

            return known ?? [];
        }

        _results[pair] = null;
        int earlier = _compatible.Count;
        ProblemList problems = compare();
        budget.Reserve(problems.Bytes);
        bool wasAssumed = _assumed.Remove(pair);
        if (problems.Count == 0)
        {
            _compatible.Push(pair);
        }
        else if (wasAssumed)
        {
            // The assumption was wrong, so forget the results that may depend on it. Another branch of a union could use them.
            while (_compatible.Count > earlier)
            {
                _results.Remove(_compatible.Pop());
            }
        }

        return _results[pair] = problems;
    }
}
