using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Reads and changes the queue settings of groups.</summary>
internal sealed class QueueConfigService(IClusterView view, TopicLookup topics, MetadataUpdater metadata)
{
    private readonly ConditionalUpdater _updater = new(view, metadata, _ => topics.TryCatchUpAsync(), MetadataError.ConfigurationChanged);

    /// <summary>Returns the dead-letter topic that the changes set, on which the client needs the write permission.</summary>
    public static string? DeadLetterTopicIn(IEnumerable<KeyValuePair<string, string?>> changes) =>
        QueueSettings.None.With(changes).Text(QueueConfig.DeadLetterTopic);

    /// <summary>Returns why a topic cannot take dead letters, or null.</summary>
    public static string? FindDeadLetterProblem(ClusterMetadata state, TopicName name) => state.FindTopic(name)?.Configuration.Extra switch
    {
        null => $"dead-letter topic {name} does not exist: create it with {QueueConfig.AcceptsDeadLetters}=true",
        var extra when extra.Find(QueueConfig.AcceptsDeadLetters) != "true" =>
            $"topic {name} does not accept dead letters: set {QueueConfig.AcceptsDeadLetters}=true on it",
        _ => null,
    };

    public async ValueTask<Result<QueueSettings>> FindAsync(string group) =>
        await topics.CatchUpAsync() is { } stale ? stale : view.State.Queues.Of(group);

    public async ValueTask<Result<QueueSettings>> ChangeAsync(
        string group, IEnumerable<KeyValuePair<string, string?>> changes, bool validateOnly = false, bool isRestore = false)
    {
        QueueSettings after = QueueSettings.None;
        BrokerError? error = await UpdateAsync(group, (state, before) =>
        {
            after = before.Change(changes);
            string? problem = after.FindProblem()
                ?? (!isRestore && after.DeadLetterTopic is { } name && name != before.DeadLetterTopic
                    ? FindDeadLetterProblem(state, name) : null);
            return problem is not null
                ? BrokerError.Invalid(ErrorTexts.InvalidSettings(problem)) with { KafkaCode = KafkaError.InvalidConfig }
                : validateOnly ? before : after;
        });
        return error is null ? after : error;
    }

    /// <summary>Sets configs that are missing, as an application's.</summary>
    public Task<BrokerError?> SetDefaultsAsync(string group, params (QueueConfig Config, string Value)[] defaults) =>
        UpdateAsync(group, (_, before) => before.WithDefaults(defaults));

    /// <summary>Applies a <see cref="QueueDeclaration"/>. The caller has validated the configs.</summary>
    public Task<BrokerError?> DeclareAsync(string group, IReadOnlyDictionary<string, string> declared) =>
        UpdateAsync(group, (_, before) => new QueueDeclaration(before, declared).After);

    /// <summary>Adds a topic to those of a share group, or removes it.</summary>
    public Task<BrokerError?> SetSharedAsync(QueueKey key, bool isShared) => UpdateAsync(key.Name.Value, (state, before) => before with
    {
        ShareTopics =
            isShared && state.Topics.ContainsKey(key.Topic) ? before.ShareTopics.Add(key.Topic) : before.ShareTopics.Remove(key.Topic),
    });

    private Task<BrokerError?> UpdateAsync(string group, Func<ClusterMetadata, QueueSettings, Result<QueueSettings>> change) =>
        _updater.UpdateAsync(state =>
            !GroupAdminService.TryParseName(group, out _)
                ? BrokerError.Invalid(GroupErrors.InvalidGroupName(group)) with { KafkaCode = KafkaError.InvalidGroupId }
            : change(state, state.Queues.Of(group)).Map<MetadataCommand?>(after =>
                after == state.Queues.Of(group) ? null : new ConfigureQueue(state.Queues.Version, group, after)));
}
