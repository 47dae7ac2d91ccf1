namespace Walrus.Protocol;

/// <summary>What must hold for an APPEND-AT to be stored.</summary>
/// <param name="Topic">The topic's ID.</param>
/// <param name="End">The partition's log end offset.</param>
/// <param name="IsMirrored">Whether the topic is a mirror that has not been promoted.</param>
internal sealed record AppendCondition(TopicId Topic, Offset End, bool IsMirrored);
