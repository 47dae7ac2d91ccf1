using Walrus.Broker.Security;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Kafka.Coordination;
using Walrus.Kafka.Groups;

namespace Walrus.Broker.Frontends.Kafka.Groups;

/// <summary>Audits changes to a Kafka group on its coordinator, which alone knows the offsets that they replace.</summary>
internal sealed class GroupAudit(KafkaContext context)
{
    private const int CommittersMax = 10_000;

    private static readonly TimeSpan CommitInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(Guid Connection, int Names), long> _lastCommits = [];

    /// <summary>
    /// Whether a commit looks like a reset. Admin clients and consumers with a manual assignment send the same request, but consumers
    /// repeat it on one connection. The broker's own requests have no client ID.
    /// </summary>
    public bool IsReset(KafkaCall call, OffsetCommitRequest request)
    {
        if (request.Member.Generation >= 0 || AuditScope.Current is null)
        {
            return false;
        }

        (Guid, int) committer = (call.Client.Connection, HashCode.Combine(request.Group, call.Header.ClientId, call.Client.HostText));
        lock (_lastCommits)
        {
            bool isRepeated = _lastCommits.TryGetValue(committer, out long last) && context.Time.GetElapsedTime(last) < CommitInterval;
            if (_lastCommits.Count == CommittersMax)
            {
                _lastCommits.Clear();
            }

            _lastCommits[committer] = context.Time.GetTimestamp();
            return !isRepeated || call.Header.ClientId is null or RelayOrigin.RestoreClientId;
        }
    }

    /// <summary>Runs a request on the coordinator. If it writes to the log, audits it as <paramref name="action"/>, unless null.</summary>
    public Task<IKafkaResponse> AskAsync(
        string? action,
        string group,
        CoordinatorDecision<GroupTable> decide,
        Func<KafkaError, IKafkaResponse> reject,
        CancellationToken stopWaiting)
    {
        (IKafkaResponse? Response, string Offsets)? change = null;
        return action is not null && AuditScope.Current is { } scope
            ? AuditAsync(scope)
            : context.Data.KafkaGroups.AskAsync(group, decide, reject, stopWaiting);

        async Task<IKafkaResponse> AuditAsync(AuditScope audit)
        {
            IKafkaResponse response = await context.Data.KafkaGroups.AskAsync(group, Observe, reject, stopWaiting);
            if (change is var (decided, offsets))
            {
                audit.Record($"{action} group {group}: {offsets}", isConfirmed: ReferenceEquals(response, decided));
            }

            return response;
        }

        IKafkaResponse? Observe(GroupTable table, TimeSpan now, CoordinatorEffects effects, object asker)
        {
            (string, string?)[] before = OffsetsOf(table, group);
            IKafkaResponse? response = decide(table, now, effects, asker);
            if (effects.Records.Count > 0)
            {
                change = (response, AuditScope.Differences(before, OffsetsOf(table, group)) ?? "no offset changed");
            }

            return response;
        }
    }

    private (string, string?)[] OffsetsOf(GroupTable table, string name)
    {
        ClusterMetadata state = context.View.State;
        return
        [
            .. from position in table.PositionsOf(name)
               let topic = state.FindTopic(position.Key.Topic)
               where topic is not null
               select ($"{topic.Name}/{position.Key.Partition}", $"{position.Value.Offset}"),
        ];
    }
}
