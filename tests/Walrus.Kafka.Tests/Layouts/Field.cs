namespace Walrus.Kafka.Tests.Layouts;

/// <summary>A field of a message in docs/internals/formats/kafka-messages.txt.</summary>
/// <param name="Name">Its name there.</param>
/// <param name="Type">A plain type; null for structs.</param>
/// <param name="Items">The fields of a struct.</param>
internal sealed record Field(string Name, string? Type, Field[] Items)
{
    /// <summary>An array of it.</summary>
    public bool IsArray { get; init; }

    /// <summary>May be null from this version on.</summary>
    public int NullableFrom { get; init; } = int.MaxValue;

    /// <summary>The first version that has it.</summary>
    public int From { get; init; }

    /// <summary>The first version that has it no longer.</summary>
    public int Until { get; init; } = int.MaxValue;

    /// <summary>The number of a tagged field.</summary>
    public int? Tag { get; init; }

    /// <summary>What a request says that leaves it out; null for 0, empty or null.</summary>
    public string? Default { get; init; }

    /// <summary>Whether a version has it.</summary>
    public bool IsIn(int version) => version >= From && version < Until;
}

/// <summary>A message with all its versions.</summary>
/// <param name="Key">The number of the request.</param>
/// <param name="Name">Kafka's name.</param>
/// <param name="Flexible">From here on lengths are compact.</param>
/// <param name="Request">The request's fields.</param>
/// <param name="Answer">The answer's fields.</param>
internal sealed record Layout(int Key, string Name, int Flexible, Field[] Request, Field[] Answer);
