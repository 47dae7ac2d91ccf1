using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <summary>
/// A group's membership under the classic, KIP-848 or share protocol. Each handles the classic requests declared here.
/// </summary>
internal interface IGroupMembership
{
    /// <summary>Whether the group has members. A client that got MEMBER_ID_REQUIRED and has not rejoined yet does not count.</summary>
    bool HasMembers { get; }

    /// <summary>The next time at which <see cref="Advance"/> must run, or null if no timeout is pending.</summary>
    TimeSpan? NextDeadline { get; }

    /// <summary>The estimated heap use.</summary>
    long Bytes { get; }

    /// <summary>
    /// Removes the topics that a member subscribes to from <paramref name="names"/>, and returns the rest. Returns null if the
    /// subscriptions are unknown.
    /// </summary>
    HashSet<string>? FindUnsubscribed(HashSet<string> names);

    /// <summary>Restarts every member's timeouts.</summary>
    void Resume(TimeSpan now);

    /// <summary>
    /// Returns each member's remaining session time, for transfer to the next coordinator. Includes members that were removed but may
    /// still be in the stored group state.
    /// </summary>
    IEnumerable<MemberSession> Sessions(TimeSpan now);

    /// <summary>
    /// Applies a member's remaining session time from the previous coordinator, in place of the full timeout that <see cref="Resume"/>
    /// granted. Does nothing if the member has renewed its session since.
    /// </summary>
    void ContinueSession(in MemberSession session, TimeSpan resumedAt);

    /// <summary>Removes the members whose deadlines have passed.</summary>
    void Advance(TimeSpan now, CoordinatorEffects effects);

    /// <summary>
    /// Handles a validated JoinGroup. The response may wait for the other members. <paramref name="mayAskTwice"/> means that the client
    /// supports MEMBER_ID_REQUIRED.
    /// </summary>
    void Join(JoinGroupRequest request, bool mayAskTwice, GroupClient client, object asker, TimeSpan now, CoordinatorEffects effects);

    /// <summary>Handles SyncGroup.</summary>
    void Sync(SyncGroupRequest request, object asker, TimeSpan now, CoordinatorEffects effects);

    /// <summary>Handles Heartbeat by renewing the member's session.</summary>
    KafkaError Heartbeat(in MemberReference reference, TimeSpan now);

    /// <summary>Removes a member, at its own or an administrator's request.</summary>
    KafkaError Leave(in LeavingMember leaving, TimeSpan now, CoordinatorEffects effects);
}
