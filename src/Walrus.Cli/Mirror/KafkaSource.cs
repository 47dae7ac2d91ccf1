using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Cli.Common;
using Walrus.Mirroring;

namespace Walrus.Cli.Mirror;

/// <summary>Reads a Kafka or Walrus cluster through librdkafka. It joins no group, commits nothing and creates no topic.</summary>
internal sealed class KafkaSource : IMirrorSource, IDisposable
{
    private readonly string _address;
    private readonly TimeSpan _timeout;
    private readonly IAdminClient _admin;
    private readonly KafkaRecords _records;
    private readonly KafkaGroups _groups;
    private volatile string? _connectionError;

    public KafkaSource(Dictionary<string, string> properties, TimeSpan timeout, TimeProvider time)
    {
        (_address, _timeout) = (properties["bootstrap.servers"], timeout);
        var config = new ClientConfig(new Dictionary<string, string>(properties, StringComparer.Ordinal)) { AllowAutoCreateTopics = false };
        var admins = new AdminClientBuilder(config).SetLogHandler(static (_, _) => { }).SetErrorHandler(
            (_, error) => _connectionError = error.Code == ErrorCode.Local_AllBrokersDown ? _connectionError : error.Reason);
        try
        {
            _admin = admins.Build();
            _records = new KafkaRecords(config, time);
            _groups = new KafkaGroups(admins.Build, timeout, time);
        }
        catch (Exception failure) when (failure is ArgumentException or InvalidOperationException)
        {
            _admin?.Dispose();
            throw SourceProperties.Invalid(failure.Message);
        }
        catch (DllNotFoundException failure)
        {
            throw new CliException(
                ExitCode.Refused, $"mirror needs the librdkafka files of its archive in {AppContext.BaseDirectory}", failure);
        }
    }

    public Task<SourceCluster> DescribeAsync(IReadOnlyList<string> patterns, CancellationToken cancellationToken) =>
        AskAsync(() => new KafkaTopics(_admin, _timeout).DescribeAsync(patterns), cancellationToken);

    public Task<IReadOnlyDictionary<string, string>> IdentifyAsync(IReadOnlyList<string> topics, CancellationToken cancellationToken) =>
        AskAsync(() => new KafkaTopics(_admin, _timeout).IdentifyAsync(topics), cancellationToken);

    public Task<IReadOnlyList<SourceGroup>> ListGroupsAsync(IReadOnlySet<string>? promoting, CancellationToken cancellationToken) =>
        AskAsync(() => _groups.ListAsync(promoting, cancellationToken), cancellationToken);

    public async Task<IReadOnlyList<AclBinding>> ListAclsAsync(CancellationToken cancellationToken)
    {
        var all = new AclBindingFilter
        {
            PatternFilter = new() { Type = ResourceType.Any, ResourcePatternType = ResourcePatternType.Any },
            EntryFilter = new() { Operation = AclOperation.Any, PermissionType = AclPermissionType.Any },
        };
        return (await AskAsync(() => _admin.DescribeAclsAsync(all, new() { RequestTimeout = _timeout }), cancellationToken)).AclBindings;
    }

    public void Assign(IReadOnlyList<(PartitionKey Partition, long Offset)> starts) => _records.Assign(starts);

    public void Unassign(IReadOnlyList<PartitionKey> partitions) => _records.Unassign(partitions);

    public Task<IReadOnlyList<SourceRead>> PollAsync(CancellationToken cancellationToken) => Task.Run(_records.Poll, cancellationToken);

    public void Dispose()
    {
        _records.Dispose();
        _groups.Dispose();
        _admin.Dispose();
    }

    /// <summary>A request that has started is not cancelled, because the client must not be disposed during a call.</summary>
    private async Task<T> AskAsync<T>(Func<Task<T>> request, CancellationToken cancellationToken)
    {
        try
        {
            var result = await Task.Run(request, cancellationToken);
            _connectionError = null;
            return result;
        }
        catch (KafkaException failure)
        {
            var error = failure is DescribeAclsException acls ? acls.Result.Error : failure.Error;
            var reason = (error.IsLocalError ? _connectionError : null)?.Split(" (after ")[0] ?? error.Reason;
            throw new MirrorException($"cannot read the source at {_address}: {reason}", failure);
        }
    }
}
