using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>Reads a value's JSON as a handler would, and throws unless the result equals the value.</summary>
internal sealed class JsonReadBack(JsonComparers comparers)
{
    private const string Alternative =
        "To send JSON that only other programs read, convert the value with JsonSerializer.SerializeToElement.";

    private const string ComparerPath = ".Comparer";

    /// <summary>Returns the value's JSON.</summary>
    public byte[] Write(object value, JsonTypeInfo contract)
    {
        long comparersBefore = comparers.Written;
        byte[] json = JsonContracts.Write(value, contract);
        object? copy;
        try
        {
            copy = JsonSerializer.Deserialize(json, contract);
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            throw new InvalidOperationException(
                $"A handler could not read this {value.GetType().Name}: {unreadable.Message} {Alternative}", unreadable);
        }

        // Equal JSON is the usual case. A lone surrogate is written as U+FFFD, so its copy has equal JSON too.
        bool mayHaveReplacements = json.AsSpan().IndexOf("\\uFFFD"u8) >= 0 || json.AsSpan().IndexOf("\uFFFD"u8) >= 0;
        if (!mayHaveReplacements && comparers.Written == comparersBefore && IsWrittenAs(copy, json, contract))
        {
            return json;
        }

        if (FindDifference(value, copy, contract, contract.Options.MaxDepth is > 0 and int depth ? depth : 64) is not { } path)
        {
            return json;
        }

        string fix = path.EndsWith(ComparerPath, StringComparison.Ordinal)
            ? "JSON does not store a comparer. Pass it in the initializer of a property with a setter, or copy the items to a collection "
                + "without one."
            : "Text must be valid Unicode, and a local time must exist. Otherwise give the member or the state behind it a setter or a "
                + "constructor parameter of its name, or add [JsonIgnore] to it.";
        throw new InvalidOperationException($"A handler would get another value for {value.GetType().Name}{path}. {fix} {Alternative}");
    }

    private static bool IsWrittenAs(object? copy, byte[] json, JsonTypeInfo contract)
    {
        try
        {
            return json.AsSpan().SequenceEqual(JsonContracts.Write(copy, contract));
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return false; // A getter of the copy has missed its state. The comparison finds which.
        }
    }

    /// <summary>Returns the path of a difference, which is empty if the values themselves differ, or null if there is none.</summary>
    private string? FindDifference(object? sent, object? read, JsonTypeInfo contract, int depth)
    {
        if (sent is null || read is null || sent is string)
        {
            return Equals(sent, read) ? null : "";
        }

        return contract.Kind switch
        {
            _ when depth == 0 => null, // Only a ReferenceHandler writes a cycle.
            _ when comparers.IsLost(sent, read, contract) => ComparerPath,
            JsonTypeInfoKind.Object => CompareMembers(sent, read, contract.Options, depth - 1),
            JsonTypeInfoKind.Dictionary when (sent, read) is (IDictionary left, IDictionary right) =>
                CompareEntries(left, right, ItemsOf(contract), depth - 1),
            JsonTypeInfoKind.Enumerable when (sent, read) is (IEnumerable left, IEnumerable right) =>
                CompareItems(left, right, ItemsOf(contract), depth - 1),
            _ => JsonElement.DeepEquals(ToJson(sent, contract), ToJson(read, contract)) ? null : "",
        };
    }

    private string? CompareMembers(object sent, object read, JsonSerializerOptions options, int depth)
    {
        Type type = JsonMembers.WithoutProxy(sent.GetType());
        if (read.GetType() != type)
        {
            return "";
        }

        foreach (JsonPropertyInfo property in options.GetTypeInfo(type).Properties)
        {
            MemberInfo? member = property.AttributeProvider as MemberInfo;
            if (property.Get is not { } get || JsonMembers.IsIgnoredWhenReading(member))
            {
                continue;
            }

            JsonTypeInfo contract = options.GetTypeInfo(property.PropertyType);
            object? first = get(sent);
            string? path = TryGet(get, read, out object? copied) ? FindDifference(first, copied, contract, depth) : "";

            // A property such as an age changes by itself.
            if (path is not null && FindDifference(first, get(sent), contract, depth) is null)
            {
                return $".{member?.Name ?? property.Name}{path}";
            }
        }

        return null;
    }

    private static bool TryGet(Func<object, object?> get, object owner, out object? value)
    {
        try
        {
            value = get(owner);
            return true;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            value = null;
            return false;
        }
    }

    private string? CompareEntries(IDictionary sent, IDictionary read, JsonTypeInfo values, int depth)
    {
        foreach (DictionaryEntry entry in sent)
        {
            if (FindDifference(entry.Value, read[entry.Key], values, depth) is { } path)
            {
                return $"[]{path}";
            }
        }

        return sent.Count == read.Count ? null : "";
    }

    private string? CompareItems(IEnumerable sent, IEnumerable read, JsonTypeInfo items, int depth)
    {
        object?[] left = [.. sent];
        object?[] right = [.. read];
        if (JsonComparers.IsSet(read.GetType()))
        {
            left = [.. left.OrderBy(item => ToJson(item, items).GetRawText(), StringComparer.Ordinal)];
            right = [.. right.OrderBy(item => ToJson(item, items).GetRawText(), StringComparer.Ordinal)];
        }

        if (left.Length != right.Length)
        {
            return "";
        }

        string? path = left.Zip(right, (one, other) => FindDifference(one, other, items, depth)).OfType<string>().FirstOrDefault();
        return path is null ? null : $"[]{path}";
    }

    private static JsonTypeInfo ItemsOf(JsonTypeInfo collection) => collection.Options.GetTypeInfo(collection.ElementType!);

    private static JsonElement ToJson(object? value, JsonTypeInfo contract) => JsonSerializer.SerializeToElement(value, contract);
}
