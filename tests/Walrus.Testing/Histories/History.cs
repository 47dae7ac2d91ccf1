namespace Walrus.Testing.Histories;

/// <summary>The requests and responses of one topic's clients. Immutable.</summary>
/// <param name="Topic">The topic's name, for messages.</param>
/// <param name="Partitions">The number of partitions.</param>
/// <param name="Operations">The operations in any order, each with a unique <see cref="Operation.Number"/>.</param>
public sealed record History(string Topic, int Partitions, IReadOnlyList<Operation> Operations);
