using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Faults;

/// <summary>A queue of errors that a test injects into client requests. Each error fails one request. Thread-safe.</summary>
internal sealed class InjectedErrors
{
    private readonly Lock _gate = new();
    private readonly List<(ClientRequest Request, string Topic, KafkaError Error)> _coming = [];

    /// <summary>
    /// Queues an error for the next request of this type and topic. For a transaction commit, <paramref name="topic"/> is the transactional
    /// ID.
    /// </summary>
    public void Add(ClientRequest request, string topic, KafkaError error)
    {
        lock (_gate)
        {
            _coming.Add((request, topic, error));
        }
    }

    public bool Contains(ClientRequest request)
    {
        lock (_gate)
        {
            return _coming.Count > 0 && _coming.Exists(one => one.Request == request);
        }
    }

    /// <summary>Dequeues the error for a request. Returns null if the request should run normally.</summary>
    public KafkaError? Take(ClientRequest request, string topic)
    {
        lock (_gate)
        {
            int index = _coming.FindIndex(one => one.Request == request && one.Topic == topic);
            if (index < 0)
            {
                return null;
            }

            KafkaError error = _coming[index].Error;
            _coming.RemoveAt(index);
            return error;
        }
    }
}
