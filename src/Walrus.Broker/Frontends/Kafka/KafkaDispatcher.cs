using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>Stands for an ApiVersions request in a version that is not served: its fields cannot be known.</summary>
internal sealed class UnsupportedApiVersions
{
    /// <summary>The only one.</summary>
    public static UnsupportedApiVersions Instance { get; } = new();
}

/// <summary>Finds the handler of a request.</summary>
internal sealed class KafkaDispatcher
{
    private readonly Dictionary<ApiKey, IKafkaHandler> _handlers = [];

    /// <summary>A dispatcher over handlers of all requests that are offered, but for ApiVersions, which it answers itself.</summary>
    /// <param name="handlers">One for each request.</param>
    /// <param name="before">What is carried out before a request comes here.</param>
    /// <exception cref="ArgumentException">A request has two handlers, or none: what is listed is carried out.</exception>
    public KafkaDispatcher(IEnumerable<IKafkaHandler> handlers, IReadOnlyList<ApiKey> before)
    {
        foreach (IKafkaHandler handler in handlers)
        {
            foreach (ApiKey key in handler.Keys)
            {
                _handlers.Add(key, handler);
            }
        }

        if (ApiVersionTable.All.FirstOrDefault(range => range.Key != ApiKey.ApiVersions && !before.Contains(range.Key) && !_handlers.ContainsKey(range.Key)) is { Max: > 0 } lacking)
        {
            throw new ArgumentException($"{lacking.Key} is offered, and nothing carries it out.", nameof(handlers));
        }
    }

    /// <inheritdoc cref="IKafkaHandler.HandleAsync"/>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call) => call.Fields switch
    {
        UnsupportedApiVersions => new ValueTask<KafkaReply>(new KafkaReply(
            new ApiVersionsAnswer(KafkaError.UnsupportedVersion, [ApiVersionTable.Find((short)ApiKey.ApiVersions)!.Value]))),
        ApiVersionsRequest { HasValidNames: false } => new ValueTask<KafkaReply>(new KafkaReply(new ApiVersionsAnswer(KafkaError.InvalidRequest, []))),
        ApiVersionsRequest request => new ValueTask<KafkaReply>(ListVersions(request, call)),
        _ => _handlers[call.Header.Range.Key].HandleAsync(call),
    };

    private static KafkaReply ListVersions(ApiVersionsRequest request, KafkaCall call)
    {
        call.EpochRequestGuard?.Software = request.Software;
        return new KafkaReply(new ApiVersionsAnswer(KafkaError.None, ApiVersionTable.All));
    }
}
