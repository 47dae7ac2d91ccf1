using System.Text.Json.Nodes;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Kafka.Transactions;

namespace Walrus.Simulation.Cluster;

/// <summary>An injected bug in the Kafka front end. It counts as found only by a violation of <paramref name="rule"/>.</summary>
internal abstract class KafkaMistake(string rule) : Mistake
{
    public override int FirstSeed => KafkaPlan.FirstSeed;

    public virtual LeadershipCheck? Leadership => null;

    public virtual INodeRpcClient? SessionCalls => null;

    public virtual bool FencesConnections => true;

    public virtual Func<TransactionPeerRequest, Task<TransactionResult>>? CommitHolds => null;

    public virtual MarkerWriter Markers(MarkerWriter right) => right;

    public override bool IsFoundBy(Exception? failure) => failure is ClusterViolationException violation && violation.Rule == rule;

    public virtual void ChangeRequest(ApiKey api, JsonObject request)
    {
    }

    public virtual void ChangeResponse(ApiKey api, JsonObject response, SimNode node)
    {
    }
}

/// <summary>A coordinator serves reads without confirming that it still leads.</summary>
internal sealed class ServesOffsetsUnconfirmed() : KafkaMistake("OffsetFetchSeesCommits")
{
    public override LeadershipCheck Leadership => static (_, _) => new ValueTask<bool>(true);
}

/// <summary>A new coordinator cannot fetch its predecessor's sessions.</summary>
internal sealed class RestartsSessionsAtRollover() : KafkaMistake("DeadMemberExpires")
{
    public override INodeRpcClient SessionCalls => new PeerRpcClient();
}

/// <summary>An isolated node reports itself as the leader.</summary>
internal sealed class NamesItselfLeader() : KafkaMistake("ClientsReachMajority")
{
    public override void ChangeResponse(ApiKey api, JsonObject response, SimNode node)
    {
        if (api == ApiKey.Metadata && response.Error() == KafkaError.None && !node.View.HasMajority)
        {
            response.Partition()["leader"] = node.Number;
        }
    }
}

/// <summary>An isolated node reports itself as the coordinator.</summary>
internal sealed class NamesItselfCoordinator() : KafkaMistake("ClientsReachMajority")
{
    public override void ChangeResponse(ApiKey api, JsonObject response, SimNode node)
    {
        if (api == ApiKey.FindCoordinator && !node.View.HasMajority)
        {
            response["node"] = node.Number;
        }
    }
}

/// <summary>Without a leader, Fetch reports the start of the last known segment as the high watermark.</summary>
internal sealed class GuessesHighWatermark() : KafkaMistake("HighWatermarkNeverGoesBack")
{
    public override void ChangeResponse(ApiKey api, JsonObject response, SimNode node)
    {
        if (api == ApiKey.Fetch && response.Error() == KafkaError.NotLeader)
        {
            response.Partition()["error"] = 0;
            TopicMetadata topic = node.View.State.FindTopic(new TopicName(response.Topic()))!;
            response.Partition()["highWatermark"] = topic.Partitions[0].Last.Base.Value;
        }
    }
}

/// <summary>OffsetFetch returns NOT_COORDINATOR, which librdkafka does not retry.</summary>
internal sealed class RedirectsOffsetFetch() : KafkaMistake("OffsetFetchIsRetried")
{
    public override void ChangeResponse(ApiKey api, JsonObject response, SimNode node)
    {
        if (api == ApiKey.OffsetFetch && response.Error() != KafkaError.None)
        {
            response["error"] = (int)KafkaError.NotCoordinator;
        }
    }
}

/// <summary>Fetch returns LEADER_NOT_AVAILABLE, which makes the Java consumer throw.</summary>
internal sealed class ReturnsUnexpectedFetchError() : KafkaMistake("AllowedErrors")
{
    public override void ChangeResponse(ApiKey api, JsonObject response, SimNode node)
    {
        if (api == ApiKey.Fetch && response.Error() == KafkaError.NotLeader)
        {
            response.Partition()["error"] = (int)KafkaError.LeaderNotAvailable;
        }
    }
}

/// <summary>The leader alone acknowledges acks=all.</summary>
internal sealed class IgnoresAcksAll() : KafkaMistake("AcknowledgedIsReadable")
{
    public override void ChangeRequest(ApiKey api, JsonObject request)
    {
        if (api == ApiKey.Produce)
        {
            request["acks"] = 1;
            new IgnoresSequenceNumbers().ChangeRequest(api, request); // Otherwise the producer fails on the gap first.
        }
    }
}

/// <summary>A retried batch is stored again.</summary>
internal sealed class IgnoresSequenceNumbers() : KafkaMistake("StoredOnce")
{
    public override void ChangeRequest(ApiKey api, JsonObject request)
    {
        if (api == ApiKey.Produce)
        {
            JsonNode batch = request.Partition()["records"]!;
            (batch["producer"], batch["epoch"], batch["sequence"]) = (-1, -1, -1);
        }
    }
}

/// <summary>The records of a batch are stored in reverse order.</summary>
internal sealed class ReversesBatches() : KafkaMistake("OneEntryPerOffset")
{
    public override void ChangeRequest(ApiKey api, JsonObject request)
    {
        if (api == ApiKey.Produce)
        {
            JsonNode batch = request.Partition()["records"]!;
            batch["records"] = new JsonArray([.. batch.Items("records").Reverse().Select(record => record.DeepClone())]);
        }
    }
}

/// <summary>A partition goes to its next owner before the previous one has revoked it.</summary>
internal sealed class AssumesRevocation() : KafkaMistake("OneOwner")
{
    public override int FirstSeed => ConsumerGroupWorkload.FirstSeed;

    public override void ChangeRequest(ApiKey api, JsonObject request)
    {
        // The coordinator does not treat a heartbeat with a rebalance timeout as a release.
        if (request["owned"] is JsonArray { Count: > 0 })
        {
            request["owned"] = new JsonArray();
            request["rebalanceTimeout"] = -1;
        }
    }
}
