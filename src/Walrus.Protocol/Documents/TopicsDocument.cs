namespace Walrus.Protocol;

/// <summary>The response to TOPICS: all non-internal topics, sorted by name (ordinal).</summary>
/// <param name="Topics">The topics.</param>
internal sealed record TopicsDocument(IReadOnlyList<TopicDocument> Topics);

/// <summary>One topic in the response to TOPICS.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="Partitions">How many partitions it has, 1 or more.</param>
internal sealed record TopicDocument(string Name, int Partitions);
