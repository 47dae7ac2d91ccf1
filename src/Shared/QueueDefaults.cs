namespace Walrus;

/// <summary>What a new queue gets, whether a consumer, <c>groups create-queue</c> or the test kit creates it.</summary>
internal static class QueueDefaults
{
    /// <summary>Ten doubling delays last 17 minutes, so a record outlasts an outage of ten.</summary>
    public const string DeliveryLimit = "11";

    public const int BackoffMs = 1_000;

    public static string DeadLetterTopicOf(string group) => $"{group}.dead";

    /// <summary>The grants of a worker. It may change the group's configs, so that its options take effect.</summary>
    public static (string Operation, string Resource, string Name)[] GrantsOf(string topic, string group) =>
        [("read", "topic", topic), ("read", "group", group), ("describe-configs", "group", group), ("alter-configs", "group", group)];
}
