namespace Walrus.Kafka.Tests;

public sealed class CoordinatorResponsesTests
{
    [Theory]
    [InlineData(KafkaError.None, false)]
    [InlineData(KafkaError.RebalanceInProgress, false)]
    [InlineData(KafkaError.UnknownMemberId, true)]
    public void Failure_InEveryVersion_IsFoundWhenWrittenAndWhenForwarded(KafkaError error, bool isFailure)
    {
        foreach ((ApiKey key, IKafkaResponse response) in ResponsesWith(error))
        {
            ApiRange api = ApiVersionTable.Find((short)key)!.Value;
            for (short version = api.Min; version <= api.Max; version++)
            {
                ResponseBuffer buffer = new();
                response.Write(new KafkaWriter(buffer, version, api.IsFlexible(version)));

                buffer.HasFailure.ShouldBe(isFailure, $"{key} v{version}");
                CoordinatorResponses.HasFailure(api, version, buffer.Pieces().Single()).ShouldBe(isFailure, $"{key} v{version}");
            }
        }
    }

    private static (ApiKey, IKafkaResponse)[] ResponsesWith(KafkaError error)
    {
        TopicItems<PartitionError>[] topics = [new("t", [new(0, KafkaError.None), new(1, error)])];
        return
        [
            (ApiKey.JoinGroup, new JoinGroupResponse(error)),
            (ApiKey.SyncGroup, SyncGroupResponse.Failed(error)),
            (ApiKey.Heartbeat, new HeartbeatResponse(error)),
            (ApiKey.LeaveGroup, new LeaveGroupResponse(KafkaError.None, [new(new("m", null), error)])),
            (ApiKey.ConsumerGroupHeartbeat, new ConsumerGroupHeartbeatResponse(error)),
            (ApiKey.InitProducerId, new InitProducerIdResponse(error)),
            (ApiKey.AddOffsetsToTxn, new AddOffsetsToTxnResponse(error)),
            (ApiKey.EndTxn, new EndTxnResponse(error, ProducerIdentity.None)),
            (ApiKey.OffsetCommit, new OffsetCommitResponse(topics)),
            (ApiKey.TxnOffsetCommit, new PartitionErrorsResponse(topics)),
            (ApiKey.AddPartitionsToTxn, new PartitionErrorsResponse(topics)),
            (ApiKey.OffsetDelete, new OffsetDeleteResponse(KafkaError.None, topics)),
            (ApiKey.OffsetFetch, new OffsetFetchResponse([new("g", error, [new("t", [new(0, 7, 1, "")])])])),
            (ApiKey.DescribeGroups, new DescribeGroupsResponse([new(error, "g", "", "", "", [], 0)])),
            (ApiKey.ConsumerGroupDescribe, new ConsumerGroupDescribeResponse([new(error, "g")])),
            (ApiKey.DeleteGroups, new DeleteGroupsResponse([new("g", error)])),
            (ApiKey.DescribeTransactions, new DescribeTransactionsResponse([new(error, "t")])),
        ];
    }
}
