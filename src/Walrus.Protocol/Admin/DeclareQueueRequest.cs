namespace Walrus.Protocol;

/// <summary><c>DECLARE-QUEUE</c>: applies the options of a consumer that starts. They never replace what an operator has set.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Group">The group.</param>
/// <param name="Configs">The group configs that the application has chosen.</param>
/// <param name="CreatesTopics">Whether to create the dead-letter topic now.</param>
internal sealed record DeclareQueueRequest(
    string Topic, string Group, IReadOnlyDictionary<string, string> Configs, bool CreatesTopics = false) : AdminRequest;

/// <summary>The response to DECLARE-QUEUE.</summary>
/// <param name="OrdersByKey">True if each key has one record in flight.</param>
/// <param name="DeliveryLimit">The attempts per record.</param>
/// <param name="DropsFailedRecords">True if the queue writes no dead letters.</param>
/// <param name="KeepsErrors">True if every node accepts <see cref="GroupRequest.Error"/>.</param>
/// <param name="Changed">The declared configs that had another value, with that value.</param>
/// <param name="Overridden">The declared configs that do not apply.</param>
/// <param name="Rejection">Why the changes were not made, if the consumer can run without them.</param>
/// <param name="ExpiringLetterTopic">The dead-letter topic, if retention deletes its letters.</param>
internal sealed record DeclaredQueueDocument(
    bool OrdersByKey,
    int DeliveryLimit,
    bool DropsFailedRecords,
    bool KeepsErrors,
    IReadOnlyDictionary<string, string> Changed,
    IReadOnlyList<OverriddenConfig> Overridden,
    string? Rejection,
    string? ExpiringLetterTopic);

/// <summary>A declared config that has the value <paramref name="Actual"/>, until an operator resets <paramref name="By"/>.</summary>
internal sealed record OverriddenConfig(string Name, string? Actual, string By);
