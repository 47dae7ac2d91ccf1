namespace Walrus.Schemas;

/// <summary>Bounds the work and the recursion of the compatibility checks of one request.</summary>
public sealed class SchemaBudget
{
    /// <summary>Exceeds the nesting limit of schema text, because references to named types add depth without nesting the text.</summary>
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

    /// <summary>Runs one level of a recursion.</summary>
    internal T Descend<T>(Func<T> step)
    {
        Spend();
        T result = ++_depth <= DepthMax ? step() : throw new SchemaException($"types are nested more than {DepthMax} levels deep");
        _depth--;
        return result;
    }
}
