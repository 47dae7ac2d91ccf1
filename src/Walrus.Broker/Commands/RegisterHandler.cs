using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Commands;

/// <summary>
/// <c>REGISTER topic [partitions]</c>: creates the topic, durably in the whole cluster. A topic that exists stays as it is, whatever its partitions. That it
/// exists costs a round trip to the leader of the metadata: else a client that deleted it through another node would hear <c>OK</c>, and have no topic. Without
/// a leader it cannot be deleted either, and what is known here counts.
/// </summary>
internal sealed class RegisterHandler(TopicLookup topics, MetadataChanges changes, TopicPlacer placer) : ICommandHandler
{
    public RequestKind Kind => RequestKind.Register;

    public ValueTask<Reply> HandleAsync(in Request request) => CreateAsync(request.Topic, request.Partitions);

    private async ValueTask<Reply> CreateAsync(TopicName name, int partitions)
    {
        if (topics.Find(name) is not null && (await topics.CatchUpAndFindAsync(name)).Topic is not null)
        {
            return Reply.Ok;
        }

        if (KafkaNames.IsReserved(name.Value))
        {
            return Reply.Error($"invalid topic name {KafkaNames.ReservedReason(name.Value)}");
        }

        if (await placer.BeginAsync(partitions) is not { } places)
        {
            return Reply.Error(ErrorTexts.Unavailable("too few nodes answer to hold the topic"));
        }

        try
        {
            return await changes.ChangeAsync(new CreateTopic { Uuid = TopicUuid.Of(Guid.NewGuid()), Name = name, Partitions = places, AcceptsAnyCount = true });
        }
        finally
        {
            placer.End(places);
        }
    }
}
