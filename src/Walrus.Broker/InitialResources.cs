using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Broker.Hosting;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker;

/// <summary>A topic that an embedded broker creates at startup.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="Partitions">The number of partitions, from 1 to 1,024.</param>
public sealed record WalrusTopic(string Name, int Partitions = 1)
{
    /// <summary>The topic's settings, by Kafka's or Walrus's names, such as <c>cleanup.policy</c> or <c>partitioner</c>.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = ImmutableDictionary<string, string>.Empty;
}

/// <summary>A permission of a <see cref="WalrusUser"/>, like a Kafka ACL.</summary>
/// <param name="Operation">The operation, such as <c>read</c>, <c>write</c> or <c>alter-configs</c>.</param>
/// <param name="Resource"><c>topic</c>, <c>group</c>, <c>transactional-id</c> or <c>cluster</c>.</param>
/// <param name="Name">The resource's name. A final <c>*</c> matches any rest. Omit it only for the cluster.</param>
public sealed record WalrusGrant(string Operation, string Resource, string Name = "")
{
    /// <summary>Set by <see cref="HandleQueue"/>.</summary>
    internal string? QueueGroup { get; private init; }

    /// <summary>Allows writing to a topic.</summary>
    public static WalrusGrant Produce(string topic) => new("write", "topic", topic);

    /// <summary>Allows reading a topic. A consumer in a group also needs <see cref="JoinGroup"/>.</summary>
    public static WalrusGrant Consume(string topic) => new("read", "topic", topic);

    /// <summary>Allows joining a consumer group and committing its offsets.</summary>
    public static WalrusGrant JoinGroup(string group) => new("read", "group", group);

    /// <summary>
    /// Allows a worker to handle a queue, as <c>walrus-cli groups create-queue --worker</c> does. The broker also creates the queue with
    /// its dead letters.
    /// </summary>
    public static WalrusGrant HandleQueue(string topic, string group) => Consume(topic) with { QueueGroup = group };

    internal IEnumerable<GrantDocument> For(string user)
    {
        if (QueueGroup is null)
        {
            return [Document(user)];
        }

        return QueueDefaults.GrantsOf(Name, QueueGroup).Select(one => new GrantDocument(user, one.Operation, one.Resource, one.Name));
    }

    private GrantDocument Document(string user) => (Resource, Name) switch
    {
        ("cluster", "" or "*") => new(user, Operation, Resource, Grant.ClusterName),
        (_, [_, .., '*']) => new(user, Operation, Resource, Name[..^1], IsPrefix: true),
        _ => new(user, Operation, Resource, Name),
    };
}

/// <summary>A user that an embedded broker creates at startup. It can log in with PLAIN or SCRAM.</summary>
/// <param name="name">The user's name.</param>
/// <param name="password">The user's password.</param>
public sealed class WalrusUser(string name, string password)
{
    /// <summary>The user's name.</summary>
    public string Name => name;

    /// <summary>The user's password.</summary>
    public string Password => password;

    /// <summary>Whether the user may do everything without grants.</summary>
    public bool IsAdministrator { get; init; }

    /// <summary>The user's permissions.</summary>
    public IReadOnlyList<WalrusGrant> Grants { get; init; } = [];
}

/// <summary>The topics and users of <see cref="WalrusBrokerOptions"/>.</summary>
internal static class InitialResources
{
    /// <summary>Creates the missing ones, and leaves existing ones unchanged.</summary>
    /// <exception cref="InvalidOperationException">The cluster has rejected a topic or a user.</exception>
    public static async Task CreateAsync(NodeHost host, WalrusBrokerOptions options, CancellationToken cancellationToken)
    {
        if (options.Topics.Count + options.Users.Count == 0)
        {
            return;
        }

        BrokerServices services = host.Services.GetRequiredService<Lazy<BrokerServices>>().Value;

        // A schedule topic needs its target, which may be listed after it.
        foreach (WalrusTopic topic in options.Topics.OrderBy(static topic => topic.Settings.ContainsKey(ScheduleNames.Target)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            Check($"topic '{topic.Name}'", await CreateAsync(services.Log, topic));
        }

        foreach (WalrusGrant grant in options.Users.SelectMany(static user => user.Grants).Where(static one => one.QueueGroup is not null))
        {
            cancellationToken.ThrowIfCancellationRequested();
            CreateQueueRequest queue = new(grant.Name, grant.QueueGroup!);
            Check($"queue '{queue.Topic}'", await services.Queues.Setup.CreateAsync(new(queue.Topic), queue, static _ => null));
        }

        foreach (WalrusUser wanted in options.Users)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Check($"user '{wanted.Name}'", await CreateAsync(services.Access, wanted));
        }
    }

    private static async ValueTask<BrokerError?> CreateAsync(LogServices services, WalrusTopic topic)
    {
        TopicName name = new(topic.Name);
        if (topic.Settings.Count == 0)
        {
            return await services.Topics.EnsureAsync(name, topic.Partitions);
        }

        JsonObject json = [];
        foreach ((string setting, string value) in topic.Settings)
        {
            json[setting] = !SettingNames.IsKafkaName(setting) && long.TryParse(value, CultureInfo.InvariantCulture, out long number)
                ? number
                : value;
        }

        ReadOnlySequence<byte> bytes = new(Encoding.UTF8.GetBytes(json.ToJsonString()));
        BrokerError? error = SettingsPatchJson.TryRead(bytes, out SettingsPatch? patch, out string? problem)
            ? await services.Topics.CreateAsync(name, topic.Partitions, patch)
            : BrokerError.Invalid(problem);
        return services.Lookup.Find(name) is null ? error : null;
    }

    private static async ValueTask<BrokerError?> CreateAsync(AccessService access, WalrusUser user)
    {
        AccessPatch patch = new() { Grants = [.. user.Grants.SelectMany(grant => grant.For(user.Name)).Distinct()] };
        (ImmutableArray<AccessChange> grants, string? problem) =
            user.Grants.Count == 0 ? ([], null) : AccessMapper.Read(patch, AccessTable.Empty);
        SetUser creation = new(PasswordUsers.Create(user.Name, user.Password, user.IsAdministrator));
        return problem is null
            ? await access.UpdateAsync(session: null, state => state.Access.Users.ContainsKey(user.Name) ? [] : [creation, .. grants])
            : BrokerError.Invalid(problem);
    }

    private static void Check(string resource, BrokerError? error)
    {
        if (error is not null)
        {
            throw new InvalidOperationException($"The {resource} could not be created: {error.Message}");
        }
    }
}
