using System.Text.Json.Nodes;
using Walrus.Cluster.Coordinators;
using Walrus.Kafka;
using Walrus.Kafka.Transactions;

namespace Walrus.Simulation.Cluster;

/// <summary>An injected bug in transactions. It counts as found only by a violation of one of <paramref name="rules"/>.</summary>
internal abstract class TransactionMistake(params string[] rules) : KafkaMistake(rules[0])
{
    /// <summary>How a client notices a transaction whose participants have different outcomes.</summary>
    protected static readonly string[] Torn = ["ExactlyOnce", "NoUncommittedRead", "CommitIsVisible"];

    public override int FirstSeed => TransactionPlan.FirstSeed;

    public override bool IsFoundBy(Exception? failure) => failure is ClusterViolationException violation && rules.Contains(violation.Rule);
}

/// <summary>A delayed EndTxn of transaction version 1 ends the producer's next transaction.</summary>
internal sealed class HasNoConnectionFence() : TransactionMistake(Torn)
{
    public override bool FencesConnections => false;
}

/// <summary>The next transaction starts before the markers are written.</summary>
internal sealed class SkipsWaitForMarkers() : TransactionMistake(Torn)
{
    public override MarkerWriter Markers(MarkerWriter right) => (decided, cancellationToken) =>
    {
        _ = right(decided, cancellationToken);
        return Task.CompletedTask;
    };
}

/// <summary>A partition treats a repeated marker as that of the next transaction.</summary>
internal sealed class IgnoresTransactionNumbers() : TransactionMistake(Torn)
{
    public override MarkerWriter Markers(MarkerWriter right) => async (decided, cancellationToken) =>
    {
        await right(decided, cancellationToken);
        _ = RepeatAsync();

        async Task RepeatAsync()
        {
            // Duplicates have no effect, but take time.
            for (int round = 0; round < 20; round++)
            {
                await right(decided, cancellationToken);
            }

            await right(decided with { Number = decided.Number + 1 }, cancellationToken);
        }
    };
}

/// <summary>One participant of an aborted transaction gets no marker.</summary>
internal sealed class SkipsAnAbortMarker() : TransactionMistake([.. Torn, "NoTransactionHangs"])
{
    public override MarkerWriter Markers(MarkerWriter right) => (decided, cancellationToken) => right(
        decided.IsCommitted is true ? decided : decided with { Participants = decided.Participants.Remove(decided.Participants.Min) },
        cancellationToken);
}

/// <summary>Fetch does not list aborted transactions.</summary>
internal sealed class OmitsAbortedTransactions() : TransactionMistake("NoUncommittedRead")
{
    public override void ChangeResponse(ApiKey api, JsonObject response, SimNode node)
    {
        if (api == ApiKey.Fetch && response.Items("topics").Any())
        {
            response.Partition()["aborted"] = null;
        }
    }
}

/// <summary>The last stable offset is the high watermark.</summary>
internal sealed class ReportsOpenRecordsAsStable() : TransactionMistake("StableOffsetPrecedesOpen")
{
    public override void ChangeRequest(ApiKey api, JsonObject request)
    {
        if (api == ApiKey.ListOffsets)
        {
            request["isolation"] = 0;
        }
    }
}

/// <summary>A backup records the end offsets while commits continue.</summary>
internal sealed class CutsWithoutHoldingCommits() : TransactionMistake(BackupCutCheck.Rule)
{
    public override Func<TransactionPeerRequest, Task<TransactionResult>> CommitHolds =>
        static _ => Task.FromResult(new TransactionResult(KafkaError.None));
}
