using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Proposes the <see cref="BaselineMigration"/> of an older cluster. Every starting node does, so a Raft majority suffices, and a crash
/// only leaves the remaining commands to the others.
/// </summary>
internal sealed partial class BaselineUpgrade(
    MetadataFeed feed,
    IMetadataProposer proposer,
    Func<CancellationToken, ValueTask<bool>> catchUp,
    ILogger<BaselineUpgrade> log)
{
    /// <summary>Makes the seed of topic IDs, which a cluster at level 0 lacks.</summary>
    public Func<Guid> NewSeed { get; init; } = Guid.NewGuid;

    /// <summary>Completes when this node has applied the baseline level. Waits indefinitely for a metadata leader.</summary>
    /// <exception cref="NodeStartException">The cluster rejects the migration.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!BaselineMigration.IsDue(feed.Replayed))
        {
            return;
        }

        // The level may be old only because this node has not replayed its log yet.
        if (!await catchUp(cancellationToken))
        {
            throw NodeStartException.RaftStopped();
        }

        Announce(feed.Replayed);
        while (BaselineMigration.Next(feed.Replayed, NewSeed()) is { } command)
        {
            ProposalOutcome outcome = await proposer.ProposeAsync(command, cancellationToken);
            if (outcome.Status == ProposalStatus.Rejected)
            {
                throw NodeStartException.RaftStopped();
            }

            // A node of release 0.3 can change or delete a topic meanwhile.
            if (outcome.Result is { IsSuccess: false, Rejection: not (MetadataError.ConfigurationChanged or MetadataError.UnknownTopic) })
            {
                throw new NodeStartException(
                    $"The cluster cannot be raised to format level {FormatLevel.Baseline}: {MetadataErrorTexts.Describe(outcome.Result)}.");
            }
        }
    }

    /// <summary>Logs before the first command, because a crash after it would lose the topics' former policies.</summary>
    private void Announce(ClusterMetadata state)
    {
        if (!BaselineMigration.IsDue(state))
        {
            return;
        }

        LogRaising(state.Level, FormatLevel.Baseline);
        foreach (TopicMetadata topic in BaselineMigration.FindUncompacted(state))
        {
            string policy = topic.Configuration.Extra.Find(ExtraTopicSettings.CleanupPolicy)!.Replace(" ", "", StringComparison.Ordinal);
            LogCompactionOff(topic.Name, policy);
        }

        if (BaselineMigration.SharesSecret(state))
        {
            IEnumerable<NodeMetadata> members = state.Nodes.Values.Where(static node => node.Status != NodeStatus.Removed);
            LogMembers(string.Join(", ", members.Select(static node => $"{node.Id} at {node.PeerAddress}")));
        }
    }

    [LoggerMessage(1370, LogLevel.Warning, "Raising the cluster from format level {From} to {To}. Releases before 0.3 then cannot run it")]
    private partial void LogRaising(FormatLevel from, FormatLevel to);

    [LoggerMessage(
        1371,
        LogLevel.Warning,
        "Topic {Topic} has never been compacted, so the upgrade empties its cleanup.policy to keep every record. To delete superseded "
            + "records, run `walrus-cli topics configure {Topic} cleanup.policy={Policy}`")]
    private partial void LogCompactionOff(TopicName topic, string policy);

    [LoggerMessage(
        1372,
        LogLevel.Warning,
        "These nodes receive the new cluster secret: {Members}. Remove any that you do not know, and then run "
            + "`walrus-cli cluster rotate-secret`")]
    private partial void LogMembers(string members);
}
