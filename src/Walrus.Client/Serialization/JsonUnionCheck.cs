using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>
/// Makes serialization throw for a union whose case no reader could determine. System.Text.Json writes only the case's value, and finds
/// an ambiguity only when it reads. A classifier can depend on the value, so every value is read back. Thread-safe.
/// </summary>
internal sealed class JsonUnionCheck(JsonTypeInfo union, Func<object, (Type? Case, object? Value)> deconstruct)
{
    // A nested check would start at depth 0, so a value that contains itself would overflow the stack.
    private readonly AsyncLocal<bool> _isReadingBack = new();

    public static void AddTo(JsonTypeInfo contract)
    {
        if (contract is { Kind: JsonTypeInfoKind.Union, UnionDeconstructor: { } deconstruct })
        {
            contract.UnionDeconstructor = new JsonUnionCheck(contract, deconstruct).Deconstruct;
        }
    }

    private static bool TryRead(byte[] json, JsonTypeInfo contract, out object? value)
    {
        try
        {
            value = JsonSerializer.Deserialize(json, contract);
            return true;
        }
        catch (Exception unreadable) when (unreadable is JsonException or NotSupportedException or InvalidOperationException)
        {
            value = null;
            return false;
        }
    }

    private (Type?, object?) Deconstruct(object value)
    {
        (Type? caseType, object? caseValue) = deconstruct(value);
        if (caseType is null || caseValue is null || _isReadingBack.Value)
        {
            return (caseType, caseValue);
        }

        _isReadingBack.Value = true;
        try
        {
            RequireReadable(caseType, caseValue);
        }
        finally
        {
            _isReadingBack.Value = false;
        }

        return (caseType, caseValue);
    }

    private void RequireReadable(Type caseType, object caseValue)
    {
        JsonTypeInfo caseContract = union.Options.GetTypeInfo(caseType);
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(caseValue, caseContract);
        Type? readCase = TryRead(json, union, out object? read) && read is not null ? deconstruct(read).Case : null;
        if (readCase == caseType)
        {
            return;
        }

        if (readCase is not null)
        {
            throw new InvalidOperationException(
                $"A reader of the union {union.Type.Name} would read this value of its case {caseType.Name} as {readCase.Name}. "
                    + "Give the union a type classifier that distinguishes them, or use a base type with [JsonDerivedType] instead.");
        }

        // A case that is unreadable on its own is not the union's problem. A reader can have another type for it.
        if (TryRead(json, caseContract, out _))
        {
            throw new InvalidOperationException(
                $"A reader of the union {union.Type.Name} could not distinguish its case {caseType.Name} from the others. "
                    + "If the cases have different properties, add "
                    + "[JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))]. For a string beside a number, set "
                    + "Json.NumberHandling to Strict. Otherwise use a base type with [JsonDerivedType] instead.");
        }
    }
}
