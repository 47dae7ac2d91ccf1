namespace Walrus.Kafka.Groups;

/// <summary>The time that a member has left to send its next heartbeat.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="MemberId">The member.</param>
/// <param name="Remaining">The time left. Zero for a member that has expired or left, but may still be in the group log.</param>
public readonly record struct MemberSession(string Group, string MemberId, TimeSpan Remaining);
