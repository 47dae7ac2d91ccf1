using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Returns an error unless the client may send this kind of request for the topic and the group.</summary>
internal delegate BrokerError? Authorization(RequestKind kind, TopicName topic, string? group = null);

/// <summary>Applies the options of a consumer that starts. A consumer that changes nothing needs no grant for that.</summary>
internal sealed class QueueDeclarationService(IClusterView view, QueueConfigService configs, LetterTopics letterTopics)
{
    public async ValueTask<Result<DeclaredQueueDocument>> DeclareAsync(
        TopicName topic, DeclareQueueRequest request, Authorization authorize)
    {
        if (FindProblem(request) is { } invalid)
        {
            return invalid;
        }

        Result<QueueSettings> stored = await configs.FindAsync(request.Group);
        if (stored.Error is not null)
        {
            return stored.Error;
        }

        QueueDeclaration plan = new(stored.Value, request.Configs);
        if ((FindConflict(topic, request, plan.After) ?? await PrepareLettersAsync(request, plan, authorize)) is { } conflict)
        {
            return conflict;
        }

        BrokerError? rejection = null;
        if (plan.Changes.Count > 0)
        {
            rejection = await ApplyAsync(topic, request, plan, authorize);
        }

        if (rejection is not null && (plan.IsRequired || rejection.Code is BrokerErrorCode.Unavailable or BrokerErrorCode.OutcomeUnknown))
        {
            return rejection;
        }

        // A coordinator of release 0.3 would drop the records of a group without a dead-letter topic.
        bool needsTopicNow = view.State.Level < FormatLevel.Six && view.State.Queues.Of(request.Group).DeadLetterTopic is null;
        if (needsTopicNow && await letterTopics.UseDefaultAsync(request.Group) is { } unprepared)
        {
            return unprepared;
        }

        return Describe(topic, request, stored.Value, plan, rejection);
    }

    private static BrokerError? FindProblem(DeclareQueueRequest request)
    {
        if (!GroupAdminService.TryParseName(request.Group, out _))
        {
            return BrokerError.Invalid(GroupErrors.InvalidGroupName(request.Group));
        }

        string? problem = request.Configs.Values.Any(string.IsNullOrWhiteSpace) || request.Configs.ContainsKey(QueueConfig.Declared.Name)
            ? $"a declared config needs a value, and cannot be {QueueConfig.Declared.Name}"
            : QueueSettings.None.With(request.Configs!).FindProblem();
        return problem is null ? null : BrokerError.Invalid(ErrorTexts.InvalidSettings(problem));
    }

    private static BrokerError? FindConflict(TopicName topic, DeclareQueueRequest request, QueueSettings after)
    {
        string group = request.Group;
        string order = QueueConfig.Order.Name;
        if (!after.DropsFailed && LetterTopics.NameOf(after, group) == topic)
        {
            return BrokerError.Invalid(
                $"invalid request: group {group} cannot consume its own dead-letter topic {topic}; use another group");
        }

        if (QueueSettings.None.With(request.Configs!).OrdersByKey && !after.OrdersByKey)
        {
            return BrokerError.Invalid(
                $"invalid request: group {group} has {order}={after.Text(QueueConfig.Order)}, but the application needs OrderByKey; "
                    + $"run `walrus-cli groups config {group} {order}=key`");
        }

        return null;
    }

    /// <summary>A consumer that may create topics gets its dead-letter topic now, so that the application can read it.</summary>
    private async ValueTask<BrokerError?> PrepareLettersAsync(DeclareQueueRequest request, QueueDeclaration plan, Authorization authorize)
    {
        TopicName name = LetterTopics.NameOf(plan.After, request.Group);
        if (plan.After.DropsFailed || QueueConfigService.FindDeadLetterProblem(view.State, name) is not { } problem)
        {
            return null;
        }

        TopicMetadata? existing = view.State.FindTopic(name);
        BrokerError? unprepared = request.CreatesTopics
            ? authorize(existing is null ? RequestKind.CreateTopic : RequestKind.Configure, name)
            : BrokerError.Invalid($"invalid request: {problem}");
        unprepared ??= await letterTopics.EnsureAsync(name);
        if (unprepared is null || name != LetterTopics.DefaultOf(request.Group))
        {
            return unprepared;
        }

        if (existing is null)
        {
            return null; // The broker creates the default topic at the first letter.
        }

        return await letterTopics.CheckAsync(existing);
    }

    private async ValueTask<BrokerError?> ApplyAsync(
        TopicName topic, DeclareQueueRequest request, QueueDeclaration plan, Authorization authorize)
    {
        BrokerError? error = authorize(RequestKind.ConfigureGroup, topic, request.Group);
        if (error is null && plan.Changes.ContainsKey(QueueConfig.DeadLetterTopic.Name))
        {
            error = authorize(RequestKind.Put, plan.After.DeadLetterTopic!.Value);
        }

        // Below its level, a cluster keeps the failed records.
        Dictionary<string, string> supported =
            request.Configs.Where(one => QueueConfig.Find(one.Key)!.Level <= view.State.Level).ToDictionary(StringComparer.Ordinal);
        return error ?? await configs.DeclareAsync(request.Group, supported);
    }

    private DeclaredQueueDocument Describe(
        TopicName topic, DeclareQueueRequest request, QueueSettings before, QueueDeclaration plan, BrokerError? rejection)
    {
        ClusterMetadata state = view.State;
        QueueSettings after = state.Queues.Of(request.Group);
        IEnumerable<OverriddenConfig> overridden =
            from declared in request.Configs
            let planned = plan.After.Configs.GetValueOrDefault(declared.Key)
            where !string.Equals(planned, declared.Value, StringComparison.OrdinalIgnoreCase)
            select new OverriddenConfig(declared.Key, plan.After.Text(QueueConfig.Find(declared.Key)!), plan.OverriderOf(declared.Key));
        TopicMetadata? letters = LetterTopics.Find(state, request.Group) is { } name ? state.FindTopic(name) : null;
        return new DeclaredQueueDocument(
            after.OrdersByKey,
            after.PolicyFor(state.FindTopic(topic)?.Id ?? default).DeliveryLimit,
            after.DropsFailed,
            KeepsErrors: state.Level >= FormatLevel.Six,
            before.Configs.Where(one => rejection is null && plan.Changes.ContainsKey(one.Key)).ToDictionary(StringComparer.Ordinal),
            [.. overridden],
            rejection?.Message,
            letters is not null && state.SettingsOf(letters).Retention != RetentionBounds.Keep ? letters.Name.Value : null);
    }
}
