using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>A placeholder for an ApiVersions request whose version is unsupported, so that its body cannot be decoded.</summary>
internal sealed class UnsupportedApiVersions
{
    public static UnsupportedApiVersions Instance { get; } = new();
}

/// <summary>Routes a request to its handler by API key, and handles ApiVersions itself.</summary>
internal sealed class KafkaDispatcher
{
    private readonly Dictionary<ApiKey, IKafkaHandler> _handlers = [];
    private readonly IClusterView _view;

    /// <summary>
    /// Registers the handlers. <paramref name="before"/> lists the APIs that the caller handles itself, which need no handler.
    /// </summary>
    /// <exception cref="ArgumentException">An advertised API has no handler, or more than one.</exception>
    public KafkaDispatcher(IEnumerable<IKafkaHandler> handlers, IReadOnlyList<ApiKey> before, IClusterView view)
    {
        _view = view;
        foreach (IKafkaHandler handler in handlers)
        {
            foreach (ApiKey key in handler.Keys)
            {
                _handlers.Add(key, handler);
            }
        }

        if (ApiVersionTable.All.FirstOrDefault(
            range => range.Key != ApiKey.ApiVersions && !before.Contains(range.Key) && !_handlers.ContainsKey(range.Key))
                is { Max: > 0 } lacking)
        {
            throw new ArgumentException(
                $"Internal error: the Kafka API {lacking.Key} is listed in ApiVersions but has no handler.", nameof(handlers));
        }
    }

    public AuditLog? Audit { get; init; }

    /// <inheritdoc cref="IKafkaHandler.HandleAsync"/>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call) => call.Fields switch
    {
        UnsupportedApiVersions => new ValueTask<KafkaReply>(new KafkaReply(
            new ApiVersionsResponse(KafkaError.UnsupportedVersion, [ApiVersionTable.Find((short)ApiKey.ApiVersions)!.Value]))),
        ApiVersionsRequest { HasValidNames: false } or ApiVersionsRequest { HasValidTarget: false } =>
            new ValueTask<KafkaReply>(new KafkaReply(new ApiVersionsResponse(KafkaError.InvalidRequest, []))),

        // The node ID is not compared: any node serves any request, so nodes may share an address.
        ApiVersionsRequest { Cluster: { } expected } when expected != _view.State.Cluster.ToString() =>
            new ValueTask<KafkaReply>(new KafkaReply(new ApiVersionsResponse(KafkaError.RebootstrapRequired, []))),
        ApiVersionsRequest request => new ValueTask<KafkaReply>(ListVersions(request, call)),
        not (ProduceRequest or FetchRequest or ShareFetchRequest or OffsetCommitRequest { Member.Generation: >= 0 })
            when Audit is { } audit => HandleAsync(call, audit),
        _ => _handlers[call.Header.Range.Key].HandleAsync(call),
    };

    private async ValueTask<KafkaReply> HandleAsync(KafkaCall call, AuditLog audit)
    {
        using AuditScope scope = audit.Begin(call.Session);
        return await _handlers[call.Header.Range.Key].HandleAsync(call);
    }

    private KafkaReply ListVersions(ApiVersionsRequest request, KafkaCall call)
    {
        // kafkajs sends no client software name. It does not retry EndTxn, so it is exempt from ConnectionFence, which rejects the first
        // transactional request on a new connection with a retriable error.
        call.Client.Connection = request.Software is null ? Guid.Empty : Guid.NewGuid();
        call.Client.IsMirror = request.Software == ApiVersionsRequest.MirrorSoftware;
        return new KafkaReply(new ApiVersionsResponse(KafkaError.None, ApiVersionTable.All)
        {
            Features = [new("group.version", 1), new("share.version", 1), new("transaction.version", 2)],
            FeaturesEpoch = _view.State.Level.Value,
        });
    }
}
