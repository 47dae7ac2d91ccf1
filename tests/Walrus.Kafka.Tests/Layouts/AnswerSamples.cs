namespace Walrus.Kafka.Tests.Layouts;

/// <summary>An answer to each request in which nothing is empty that may hold something.</summary>
internal static class AnswerSamples
{
    private static readonly KafkaBroker Node = new(1, "a.example", 9092);
    private static readonly TopicReference Topic = new(new Guid("00112233-4455-6677-8899-aabbccddeeff"), "orders");
    private static readonly TopicItems<PartitionError>[] Errors =
        [new("orders", [new PartitionError(0, KafkaError.None), new PartitionError(1, KafkaError.CorruptMessage)])];
    private static readonly AssignedTopic[] Assigned = [new(Topic.Id, [0, 1], "orders")];
    private static readonly byte[] Bytes = [1, 2, 3];

    public static IKafkaResponse Of(ApiKey key) => key switch
    {
        ApiKey.Produce => new ProduceResponse(
        [
            new(
                "orders",
                [new ProducedPartition(0, KafkaError.InvalidRecord) { Rejected = [new RejectedRecord(3, "no key")], Reason = "no" }]),
        ]),
        ApiKey.Fetch => new FetchResponse(
            KafkaError.None,
            [
                new FetchedTopic(
                    Topic,
                    [
                        new FetchedPartition(0, KafkaError.None) { Records = Bytes, Diverging = (4, 5), Aborted = [new(7, 3)] },
                        new FetchedPartition(1, KafkaError.None),
                    ]),
            ],
            IsReadCommitted: true),
        ApiKey.ListOffsets => new ListOffsetsResponse([new("orders", [new FoundOffset(0, KafkaError.None, 1, 2, 3)])]),
        ApiKey.Metadata => new MetadataResponse(
            [Node],
            "cluster",
            1,
            [
                new MetadataTopic(
                    KafkaError.None,
                    "orders",
                    Topic.Id,
                    IsInternal: false,
                    [new MetadataPartition(KafkaError.None, 0, 1, 2, [1, 2], [1], [2])],
                    7),
            ],
            8),
        ApiKey.OffsetCommit => new OffsetCommitResponse(Errors),
        ApiKey.OffsetFetch => new OffsetFetchResponse(
            [new GroupPositions("billing", KafkaError.None, [new("orders", [new CommittedPosition(0, 5, 6, "note")])])]),
        ApiKey.FindCoordinator => new FindCoordinatorResponse([new FoundCoordinator("billing", KafkaError.None, Node, "none")]),
        ApiKey.JoinGroup => new JoinGroupResponse(KafkaError.None)
        {
            Protocol = "range",
            ProtocolType = "consumer",
            Members = [new JoinedMember("a", "one", Bytes)],
        },
        ApiKey.Heartbeat => new HeartbeatResponse(KafkaError.None),
        ApiKey.LeaveGroup => new LeaveGroupResponse(KafkaError.None, [new LeftMember(new LeavingMember("a", "one"), KafkaError.None)]),
        ApiKey.SyncGroup => new SyncGroupResponse(KafkaError.None, "consumer", "range", Bytes),
        ApiKey.DescribeGroups => new DescribeGroupsResponse(
        [
            new DescribedGroup(
                KafkaError.None,
                "billing",
                "Stable",
                "consumer",
                "range",
                [new DescribedMember("a", "one", "client", "/127.0.0.1", Bytes, Bytes)],
                1),
        ]),
        ApiKey.ListGroups => new ListGroupsResponse(KafkaError.None, [new ListedGroup("billing", "consumer", "Stable")]),
        ApiKey.ApiVersions => new ApiVersionsResponse(KafkaError.None, ApiVersionTable.All),
        _ => OfAdminApi(key),
    };

    private static IKafkaResponse OfAdminApi(ApiKey key) => key switch
    {
        ApiKey.CreateTopics =>
            new CreateTopicsResponse([new CreatedTopic("orders", KafkaError.None) { Configs = [Config], Reason = "none" }]),
        ApiKey.DeleteTopics => new DeleteTopicsResponse([new DeletedTopic(Topic, KafkaError.None, "none")]),
        ApiKey.DeleteRecords => new DeleteRecordsResponse([new("orders", [new NewStart(0, 5, KafkaError.None)])]),
        ApiKey.InitProducerId => new InitProducerIdResponse(KafkaError.None, 7, 0),
        ApiKey.OffsetForLeaderEpoch => new OffsetForLeaderEpochResponse([new("orders", [new EpochEnd(0, KafkaError.None, 1, 2)])]),
        ApiKey.DescribeConfigs => new DescribeConfigsResponse(
            [new DescribedResource(KafkaError.None, ConfigResource.Topic, "orders", [Config])], HasSynonyms: true),
        ApiKey.AlterConfigs or ApiKey.IncrementalAlterConfigs =>
            new AlterConfigsResponse([new AlteredResource(ConfigResource.Topic, "orders", KafkaError.None, "none")]),
        ApiKey.DescribeLogDirs => new DescribeLogDirsResponse(KafkaError.None, "/data", [new("orders", [new PartitionSize(0, 5)])], 10, 5),
        ApiKey.CreatePartitions => new CreatePartitionsResponse([new TopicOutcome("orders", KafkaError.None, "none")]),
        ApiKey.DeleteGroups => new DeleteGroupsResponse([new DeletedGroup("billing", KafkaError.None)]),
        ApiKey.OffsetDelete => new OffsetDeleteResponse(KafkaError.None, Errors),
        ApiKey.DescribeCluster => new DescribeClusterResponse(KafkaError.None, 1, "cluster", 1, [Node], 1),
        ApiKey.SaslHandshake => new SaslHandshakeResponse(KafkaError.None, ["SCRAM-SHA-512", "PLAIN"]),
        ApiKey.SaslAuthenticate => new SaslAuthenticateResponse(KafkaError.None, Bytes, "none") { Lasts = TimeSpan.FromHours(1) },
        ApiKey.DescribeAcls => new DescribeAclsResponse(KafkaError.None, [Rule]),
        ApiKey.CreateAcls => new CreateAclsResponse([(KafkaError.None, "none")]),
        ApiKey.DeleteAcls => new DeleteAclsResponse([(KafkaError.None, [Rule])]),
        ApiKey.DescribeUserScramCredentials =>
            new DescribeScramUsersResponse(KafkaError.None, [new ScramUser("shop", KafkaError.None, [(1, 4096)])]),
        ApiKey.AlterUserScramCredentials => new AlterScramUsersResponse([("shop", KafkaError.None, "none")]),
        _ => OfTransactionApi(key),
    };

    private static IKafkaResponse OfTransactionApi(ApiKey key) => key switch
    {
        ApiKey.AddPartitionsToTxn or ApiKey.TxnOffsetCommit => new PartitionErrorsResponse(Errors),
        ApiKey.AddOffsetsToTxn => new AddOffsetsToTxnResponse(KafkaError.None),
        ApiKey.EndTxn => new EndTxnResponse(KafkaError.None, new ProducerIdentity(7, 1)),
        ApiKey.DescribeProducers => new DescribeProducersResponse(
            [new("orders", [new PartitionProducers(0, KafkaError.None, [new DescribedProducer(new ProducerIdentity(7, 1), 2, 3, 4)])])]),
        ApiKey.DescribeTransactions => new DescribeTransactionsResponse(
            [new DescribedTransaction(KafkaError.None, "pay") { State = "Ongoing", Topics = [new TopicPartitions("orders", [0, 1])] }]),
        ApiKey.ListTransactions => new ListTransactionsResponse(KafkaError.None, ["Odd"], [new ListedTransaction("pay", 7, "Ongoing")]),
        _ => OfLaterApi(key),
    };

    private static IKafkaResponse OfLaterApi(ApiKey key) => key switch
    {
        ApiKey.ConsumerGroupHeartbeat =>
            new ConsumerGroupHeartbeatResponse(KafkaError.None, "none") { MemberId = "a", Assignment = Assigned },
        ApiKey.ConsumerGroupDescribe => new ConsumerGroupDescribeResponse(
        [
            new DescribedConsumerGroup(KafkaError.None, "billing")
            {
                Members =
                    [new DescribedConsumer("a", "one", "rack", 1, "client", "/127.0.0.1", ["orders"], "o.*", Assigned, Assigned, false)],
            },
        ]),
        ApiKey.ShareGroupHeartbeat => OfLaterApi(ApiKey.ConsumerGroupHeartbeat),
        ApiKey.ShareGroupDescribe =>
            new ShareGroupDescribeResponse(((ConsumerGroupDescribeResponse)OfLaterApi(ApiKey.ConsumerGroupDescribe)).Groups),
        ApiKey.ShareFetch or ApiKey.ShareAcknowledge => new ShareFetchResponse(key == ApiKey.ShareFetch, KafkaError.None)
        {
            Topics = [new(Guid.AllBitsSet, [new(0) { Records = new byte[3], Acquired = [new(4, 5, 1)] }])],
        },
        ApiKey.DescribeShareGroupOffsets => new DescribeShareGroupOffsetsResponse([new("billing", [new("orders", default, [new(0)])])]),
        ApiKey.AlterShareGroupOffsets or ApiKey.DeleteShareGroupOffsets =>
            new ChangeShareGroupOffsetsResponse(key == ApiKey.DeleteShareGroupOffsets, default, [new("orders", default, [new(0)])]),
        ApiKey.ElectLeaders =>
            new ElectLeadersResponse(KafkaError.None, [new("orders", [new PartitionOutcome(0, KafkaError.None, "none")])]),
        ApiKey.AlterPartitionReassignments =>
            new AlterReassignmentsResponse(KafkaError.None, true, [new("orders", [new PartitionOutcome(0, KafkaError.None, "none")])]),
        ApiKey.ListPartitionReassignments => new ListReassignmentsResponse(KafkaError.None),
        ApiKey.DescribeClientQuotas =>
            new DescribeClientQuotasResponse(KafkaError.None, [new QuotaEntry([new("user", "shop")], [new("producer_byte_rate", 5)])]),
        ApiKey.AlterClientQuotas => new AlterClientQuotasResponse([new AlteredQuota([new("user", "shop")], KafkaError.None, "none")]),
        ApiKey.DescribeQuorum =>
            new DescribeQuorumResponse(KafkaError.None, 1, 2, 3) { Voters = [new(1, 3, 4)], Observers = [new(2, 3, 4)] },
        ApiKey.ListConfigResources => new ListConfigResourcesResponse(KafkaError.None, [(ConfigResource.Topic, "orders")]),
        ApiKey.DescribeTopicPartitions =>
            new DescribeTopicPartitionsResponse(((MetadataResponse)Of(ApiKey.Metadata)).Topics, new PartitionCursor("orders", 1)),
        _ => throw new ArgumentOutOfRangeException(nameof(key), key, "There is no sample of this answer."),
    };

    private static AclEntry Rule => new(2, "orders", 3, "User:shop", "*", 4, AclEntry.Allow);

    private static DescribedConfig Config => new("cleanup.policy", "delete", ConfigSource.Default, ConfigType.List);
}
