namespace Walrus.Kafka;

/// <summary>Versions of one request.</summary>
/// <param name="Key">The request.</param>
/// <param name="Reported">The lowest version that is reported; some clients conclude other things from it than what is served.</param>
/// <param name="Min">The lowest that is served.</param>
/// <param name="Max">The highest that is served and reported.</param>
/// <param name="Flexible">From here on lengths are compact and structs end with tagged fields; above <paramref name="Max"/> for never.</param>
public readonly record struct ApiRange(ApiKey Key, short Reported, short Min, short Max, short Flexible)
{
    /// <summary>Whether the version is served.</summary>
    public bool Serves(short version) => version >= Min && version <= Max;

    /// <summary>Whether the version has compact lengths and tagged fields.</summary>
    public bool IsFlexible(short version) => version >= Flexible;
}

/// <summary>
/// What this broker speaks. The lowest versions are those of Kafka 4, the highest include what clients send that do not ask before (Kafka 2.8).
/// </summary>
public static class ApiVersionTable
{
    private const short Never = short.MaxValue;

    private static readonly ApiRange[] Ranges =
    [
        // librdkafka before 2.3 compresses only when version 0 is reported.
        new(ApiKey.Produce, 0, 3, 11, 9),
        new(ApiKey.Fetch, 4, 4, 16, 12),
        new(ApiKey.ListOffsets, 1, 1, 8, 6),
        new(ApiKey.Metadata, 0, 0, 12, 9),
        new(ApiKey.OffsetCommit, 2, 2, 9, 8),
        new(ApiKey.OffsetFetch, 1, 1, 9, 6),
        new(ApiKey.FindCoordinator, 0, 0, 4, 3),
        new(ApiKey.JoinGroup, 0, 0, 9, 6),
        new(ApiKey.Heartbeat, 0, 0, 4, 4),
        new(ApiKey.LeaveGroup, 0, 0, 5, 4),
        new(ApiKey.SyncGroup, 0, 0, 5, 4),
        new(ApiKey.DescribeGroups, 0, 0, 5, 5),
        new(ApiKey.ListGroups, 0, 0, 5, 3),
        new(ApiKey.SaslHandshake, 0, 0, 1, Never),
        new(ApiKey.ApiVersions, 0, 0, 4, 3),
        new(ApiKey.CreateTopics, 2, 2, 7, 5),
        new(ApiKey.DeleteTopics, 1, 1, 6, 4),
        new(ApiKey.DeleteRecords, 0, 0, 2, 2),
        new(ApiKey.InitProducerId, 0, 0, 5, 2),
        new(ApiKey.OffsetForLeaderEpoch, 2, 2, 4, 4),
        new(ApiKey.DescribeAcls, 1, 1, 3, 2),
        new(ApiKey.CreateAcls, 1, 1, 3, 2),
        new(ApiKey.DeleteAcls, 1, 1, 3, 2),
        new(ApiKey.DescribeConfigs, 1, 1, 4, 4),
        new(ApiKey.AlterConfigs, 0, 0, 2, 2),
        new(ApiKey.DescribeLogDirs, 1, 1, 4, 2),
        new(ApiKey.SaslAuthenticate, 0, 0, 2, 2),
        new(ApiKey.CreatePartitions, 0, 0, 3, 2),
        new(ApiKey.DeleteGroups, 0, 0, 2, 2),
        new(ApiKey.IncrementalAlterConfigs, 0, 0, 1, 1),
        new(ApiKey.OffsetDelete, 0, 0, 0, Never),
        new(ApiKey.DescribeUserScramCredentials, 0, 0, 0, 0),
        new(ApiKey.AlterUserScramCredentials, 0, 0, 0, 0),
        new(ApiKey.DescribeCluster, 0, 0, 1, 0),
    ];

    /// <summary>All of them, by key.</summary>
    public static IReadOnlyList<ApiRange> All => Ranges;

    /// <summary>The versions of one request; null when it is not offered.</summary>
    public static ApiRange? Find(short key)
    {
        foreach (ref readonly ApiRange range in Ranges.AsSpan())
        {
            if ((short)range.Key == key)
            {
                return range;
            }
        }

        return null;
    }
}
