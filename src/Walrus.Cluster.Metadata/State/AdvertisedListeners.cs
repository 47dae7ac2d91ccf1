using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>The address that a node advertises to the clients of one named listener.</summary>
public readonly record struct AdvertisedListener(string Name, NodeAddress Address);

/// <summary>A node's named client listeners, sorted by name and compared by value.</summary>
public sealed record AdvertisedListeners(ImmutableArray<AdvertisedListener> Items)
{
    /// <summary>The maximum number of named listeners per node.</summary>
    public const int CountMax = 16;

    /// <summary>The maximum length of a listener name.</summary>
    public const int NameCharsMax = 32;

    /// <summary>No named listeners: the node has only its default client listener.</summary>
    public static AdvertisedListeners None { get; } = new([]);

    /// <summary>True if the names are valid, unique and sorted, and each has an address.</summary>
    public bool IsValid =>
        Items.Length <= CountMax
        && Items.All(static item => IsName(item.Name) && item.Address.Port > 0)
        && Items.Zip(Items.Skip(1)).All(static pair => string.CompareOrdinal(pair.First.Name, pair.Second.Name) < 0);

    /// <summary>
    /// True if the text is a valid listener name: 1 to <see cref="NameCharsMax"/> lower-case ASCII letters, digits, hyphens and
    /// underscores.
    /// </summary>
    public static bool IsName(string name) =>
        name.Length is > 0 and <= NameCharsMax && name.All(static c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-' or '_');

    /// <summary>The address of a listener, or null if the node has no listener of that name.</summary>
    public NodeAddress? Find(string name) =>
        Items.FirstOrDefault(item => item.Name == name) is { Name: not null } found ? found.Address : null;

    /// <inheritdoc/>
    public bool Equals(AdvertisedListeners? other) => other is not null && Items.SequenceEqual(other.Items);

    /// <inheritdoc/>
    public override int GetHashCode() => Items.Length;
}
