using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Faults;

/// <summary>Errors that clients are answered in place of what they ask for, each once. Thread-safe.</summary>
internal sealed class InjectedErrors
{
    private readonly Lock _gate = new();
    private readonly List<(ClientRequest Request, string Topic, KafkaError Error)> _coming = [];

    /// <summary>The next such request is answered with the error.</summary>
    public void Add(ClientRequest request, string topic, KafkaError error)
    {
        lock (_gate)
        {
            _coming.Add((request, topic, error));
        }
    }

    /// <summary>The error for a request that has come; null when it is to be carried out.</summary>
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
