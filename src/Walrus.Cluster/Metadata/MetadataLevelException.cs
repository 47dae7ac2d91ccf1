namespace Walrus.Cluster;

/// <summary>The cluster was raised to a level that this build does not know, so it cannot tell any more what the cluster agrees on: the node stops taking part.</summary>
public sealed class MetadataLevelException(FormatLevel level) : Exception(
    $"The cluster is at format level {level}, but this build supports at most level {FormatLevel.Newest}. Start the node with the build that the other nodes run.");
