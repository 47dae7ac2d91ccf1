using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>Handles InitProducerId for idempotent producers. Transactions are not supported.</summary>
internal sealed class InitProducerIdHandler(ProduceService produce) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.InitProducerId];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        if (((InitProducerIdRequest)call.Fields).TransactionalId is { } transactional)
        {
            return new KafkaReply(new InitProducerIdResponse(
                transactional.Length == 0 ? KafkaError.InvalidRequest : KafkaError.TransactionalIdAuthorizationFailed));
        }

        Result<ProducerId> id = await produce.AllocateProducerIdAsync();
        if (id.Error is null)
        {
            return new KafkaReply(new InitProducerIdResponse(KafkaError.None, id.Value.Value, 0));
        }

        // After COORDINATOR_NOT_AVAILABLE, Java would look up a transaction coordinator that this producer does not have.
        // Clients retry on an open connection, so closing it makes them try a node that may reach the majority.
        return new KafkaReply(new InitProducerIdResponse(KafkaError.CoordinatorLoading)) { EndsConnection = true };
    }
}
