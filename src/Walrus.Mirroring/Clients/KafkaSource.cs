using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;
using Walrus.Mirroring.Configuration;

namespace Walrus.Mirroring.Clients;

/// <summary>Reads a Kafka or Walrus cluster, mostly through librdkafka. It joins no group, commits nothing and creates no topic.</summary>
internal sealed class KafkaSource : IMirrorSource, IAsyncDisposable
{
    private readonly string _address;
    private readonly TimeSpan _timeout;
    private readonly IAdminClient _admin;
    private readonly KafkaRecords _records;
    private readonly KafkaGroups _groups;
    private readonly SourceBrokers _brokers;
    private readonly SourceGroups _readers;
    private readonly NativeSource _native;
    private volatile string? _connectionError;

    public KafkaSource(Dictionary<string, string> properties, IReadOnlyList<string> patterns, TimeSpan timeout, TimeProvider time)
    {
        ShippedLibrdkafka.Prefer();
        _address = properties["bootstrap.servers"];
        _timeout = timeout;
        var admins = new AdminClientBuilder(SourceDefaults.ForAdmin(properties)).SetLogHandler(static (_, _) => { }).SetErrorHandler(
            (_, error) => _connectionError = error.Code == ErrorCode.Local_AllBrokersDown ? _connectionError : error.Reason);
        try
        {
            _admin = admins.Build();
            _records = new KafkaRecords(SourceDefaults.ForConsumer(properties), time);
            _groups = new KafkaGroups(admins.Build, timeout, time);
        }
        catch (Exception failure) when (failure is ArgumentException or InvalidOperationException)
        {
            _admin?.Dispose();
            throw SourceProperties.Invalid(failure.Message);
        }
        catch (DllNotFoundException failure)
        {
            throw new MirrorException($"mirror needs the librdkafka files of its archive in {AppContext.BaseDirectory}", failure);
        }

        var login = new SourceLogin(properties, timeout);
        _brokers = new SourceBrokers(login, timeout, time);
        _native = new NativeSource(login, timeout, time);
        _readers = new SourceGroups(_groups, _brokers, patterns);
    }

    public SchemaIdSample SchemaIds => _records.SchemaIds;

    public Task<SourceCluster> DescribeAsync(IReadOnlyList<string> patterns, CancellationToken cancellationToken) => AskAsync(
        async () =>
        {
            var cluster = await _admin.DescribeClusterAsync(new() { RequestTimeout = _timeout });
            var topics = await new KafkaTopics(_admin, _timeout).DescribeAsync(patterns);
            var walrus = await _native.FindAsync(cluster.ClusterId, AddressesOf(cluster), cancellationToken);
            if (walrus is not null)
            {
                topics = await walrus.AddPartitionersAsync(topics, cancellationToken);
            }

            return new SourceCluster(cluster.ClusterId, topics);
        },
        cancellationToken);

    public Task<IReadOnlyDictionary<string, string>> IdentifyAsync(IReadOnlyList<string> topics, CancellationToken cancellationToken) =>
        AskAsync(() => new KafkaTopics(_admin, _timeout).IdentifyAsync(topics), cancellationToken);

    public Task<SourceReaders> ListGroupsAsync(IReadOnlySet<string>? promoting, CancellationToken cancellationToken) => AskAsync(
        async () =>
        {
            var cluster = await _admin.DescribeClusterAsync(new() { RequestTimeout = _timeout });
            var walrus = await _native.FindAsync(cluster.ClusterId, AddressesOf(cluster), cancellationToken);
            var readers = await _readers.ListAsync(AddressesOf(cluster), walrus, promoting, cancellationToken);
            return _native.Problem is { } unread ? readers with { Unknown = [.. readers.Unknown, unread] } : readers;
        },
        cancellationToken);

    /// <summary>Returns null if the source does not tell. Valid after <see cref="ListGroupsAsync"/>.</summary>
    public Task<int?> CountQuotasAsync() => _brokers.CountQuotasAsync();

    public async Task<IReadOnlyList<SourceAcl>> ListAclsAsync(CancellationToken cancellationToken)
    {
        var all = new AclBindingFilter
        {
            PatternFilter = new() { Type = ResourceType.Any, ResourcePatternType = ResourcePatternType.Any },
            EntryFilter = new() { Operation = AclOperation.Any, PermissionType = AclPermissionType.Any },
        };
        var result = await AskAsync(() => _admin.DescribeAclsAsync(all, new() { RequestTimeout = _timeout }), cancellationToken);
        return result.AclBindings.ConvertAll(SourceAcl.Of);
    }

    /// <summary>Returns null if the source does not tell.</summary>
    public async Task<int?> CountAclsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var acls = await ListAclsAsync(cancellationToken);
            return acls.Count;
        }
        catch (MirrorException failure)
        {
            return failure.InnerException is DescribeAclsException { Result.Error.Code: ErrorCode.SecurityDisabled } ? 0 : null;
        }
    }

    public void Assign(IReadOnlyList<(PartitionKey Partition, long Offset)> starts) => _records.Assign(starts);

    public void Unassign(IReadOnlyList<PartitionKey> partitions) => _records.Unassign(partitions);

    public Task<IReadOnlyList<SourceRead>> PollAsync(CancellationToken cancellationToken) => Task.Run(_records.Poll, cancellationToken);

    public ValueTask DisposeAsync()
    {
        _records.Dispose();
        _groups.Dispose();
        _admin.Dispose();
        _brokers.Dispose();
        return _native.DisposeAsync();
    }

    private static (string Host, int Port)[] AddressesOf(DescribeClusterResult cluster) =>
        [.. cluster.Nodes.Select(static node => (node.Host, node.Port))];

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
            throw new MirrorException($"cannot read the source at {_address}: {reason}", failure)
            {
                IsPermanent = error.Code is ErrorCode.ClusterAuthorizationFailed or ErrorCode.SecurityDisabled
                    || reason.Contains("SASL authentication error", StringComparison.Ordinal),
            };
        }
        catch (Exception failure) when (failure is IOException or WalrusException)
        {
            throw new MirrorException($"cannot read the source at {_address}: {failure.Message}", failure);
        }
    }
}
