namespace Walrus.Schemas;

/// <summary>Limits the total steps and the recursion depth of one request's schema compatibility checks.</summary>
public sealed class SchemaBudget
{
    /// <summary>
    /// The recursion limit. Higher than the nesting limit of schema text, because references to named types add depth without nesting the
    /// text.
    /// </summary>
    private const int DepthMax = 4 * Limits.SchemaDepthMax;

    private long _steps;
    private int _depth;

    internal void Spend(int steps = 1)
    {
        if ((_steps += steps) > Limits.SchemaStepsMax)
        {
            throw new SchemaException($"the schema is too complex: processing it takes more than {Limits.SchemaStepsMax} steps");
        }
    }

    /// <summary>Runs <paramref name="step"/> one recursion level deeper. Throws if the step or depth limit is exceeded.</summary>
    internal T Descend<T>(Func<T> step)
    {
        Spend();
        T result = ++_depth <= DepthMax ? step() : throw new SchemaException($"types are nested more than {DepthMax} levels deep");
        _depth--;
        return result;
    }
}
