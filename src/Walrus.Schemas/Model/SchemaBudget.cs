using System.Runtime.CompilerServices;

namespace Walrus.Schemas;

/// <summary>
/// Limits the steps, memory and recursion depth of parsing one schema, or of one request's compatibility checks. Costs are estimated from
/// the input and not measured, so that every node reaches the same result.
/// </summary>
public sealed class SchemaBudget(long bytesMax, long stepsMax)
{
    /// <summary>Maximum comparisons in one schema compatibility check. Also the maximum Protobuf fields in one decoded record.</summary>
    public const int StepsMax = 2_000_000;

    /// <summary>The default memory limit of one parsed schema with its references, and of one compatibility check.</summary>
    public const int DefaultBytes = 64 * 1024 * 1024;

    /// <summary>
    /// The recursion limit. Higher than the nesting limit of schema text, because references to named types add depth without nesting the
    /// text.
    /// </summary>
    private const int DepthMax = 4 * SchemaLimits.DepthMax;
    private const int CharsPerStep = 128;

    private int _depth;

    /// <summary>Creates the budget for a new request.</summary>
    public SchemaBudget()
        : this(DefaultBytes, StepsMax)
    {
    }

    /// <summary>The estimated memory in use.</summary>
    public long Bytes { get; private set; }

    /// <summary>The steps taken so far.</summary>
    public long Steps { get; private set; }

    /// <summary>Whether the memory limit or the step limit was exceeded.</summary>
    public bool IsExhausted => Bytes > bytesMax || Steps > stepsMax;

    /// <summary>Creates the budget for parsing a stored schema. It limits only the depth, because the schema may predate a limit.</summary>
    public static SchemaBudget ForStoredSchema() => new(long.MaxValue, long.MaxValue);

    internal void Spend(long steps = 1)
    {
        if ((Steps += steps) > stepsMax)
        {
            throw new SchemaException($"the schema is too complex: processing it takes more than {stepsMax} steps");
        }
    }

    /// <summary>Spends the steps for hashing or comparing a text <paramref name="times"/> times.</summary>
    internal void SpendOn(string? text, long times = 1) => Spend(times * (1 + ((text?.Length ?? 0) / CharsPerStep)));

    /// <summary>Accounts for memory that stays in use until the parsed schema is dropped or the check ends.</summary>
    internal void Reserve(long bytes)
    {
        if ((Bytes += bytes) > bytesMax)
        {
            throw new SchemaException(
                $"the schema and its references need more than {bytesMax} bytes of memory: use fewer or smaller definitions");
        }
    }

    internal void ReleaseMemory() => Bytes = 0;

    /// <summary>Runs <paramref name="step"/> one recursion level deeper. Throws if the step or depth limit is exceeded.</summary>
    internal T Descend<T>(Func<T> step)
    {
        Spend();
        if (_depth == DepthMax || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw new SchemaException($"types are nested more than {_depth} levels deep");
        }

        _depth++;
        try
        {
            return step();
        }
        finally
        {
            _depth--;
        }
    }
}
