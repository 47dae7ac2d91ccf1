namespace Walrus.Kafka;

/// <summary>Names the APIs of Apache Kafka 4 that Walrus does not support.</summary>
public static class MissingApis
{
    /// <summary>The names by API key. It omits the APIs that only brokers and controllers send.</summary>
    public static IReadOnlyDictionary<short, string> Names { get; } = new SortedDictionary<short, string>
    {
        [27] = "WriteTxnMarkers",
        [34] = "AlterReplicaLogDirs",
        [38] = "CreateDelegationToken",
        [39] = "RenewDelegationToken",
        [40] = "ExpireDelegationToken",
        [41] = "DescribeDelegationToken",
        [57] = "UpdateFeatures",
        [64] = "UnregisterBroker",
        [71] = "GetTelemetrySubscriptions",
        [72] = "PushTelemetry",
        [80] = "AddRaftVoter",
        [81] = "RemoveRaftVoter",
        [88] = "StreamsGroupHeartbeat",
        [89] = "StreamsGroupDescribe",
    };

    /// <summary>Returns the name of any API key, for messages.</summary>
    public static string NameOf(short key) => ApiVersionTable.Find(key)?.Key.ToString() ?? Names.GetValueOrDefault(key) ?? $"API {key}";
}
