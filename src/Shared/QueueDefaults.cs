namespace Walrus;

/// <summary>What <c>groups create-queue</c> and the test kit give a queue's worker.</summary>
internal static class QueueDefaults
{
    /// <summary>A worker may change the group's configs, so that its options take effect.</summary>
    public static (string Operation, string Resource, string Name)[] GrantsOf(string topic, string group) =>
        [("read", "topic", topic), ("read", "group", group), ("describe-configs", "group", group), ("alter-configs", "group", group)];
}
