using Walrus.Broker.Faults;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>
/// The topic, produce, transaction and fetch services. They do not depend on <c>ClusterNode</c>, so the simulator runs them too.
/// </summary>
internal sealed class LogServices
{
    public LogServices(
        IClusterView view,
        TopicLookup lookup,
        IMetadataProposer proposer,
        IDataPlane data,
        TimeProvider time,
        InjectedErrors? injected = null,
        TierController? tiering = null,
        TimeProvider? scheduleClock = null)
    {
        Lookup = lookup;
        FetchResolver = ResolverFor(ClientRequest.Fetch);
        Metadata = new MetadataUpdater(view, proposer, time);
        Topics = new TopicService(view, lookup, Metadata, data.Ends, time) { Tiering = tiering, Budget = data.Budgets.Topics };
        Produce = new ProduceService(
            view, lookup, ResolverFor(ClientRequest.Produce), data.Router, Metadata, time, scheduleClock ?? time);
        Transactional = new TransactionalAppender(Produce, join => data.Transactions.SendAsync(join));
        Transactions = new ProducerTransactionService(data, Produce, injected);
        Fetch = new FetchService(view, FetchResolver, data, new MetadataLease(lookup.TryCatchUpAsync, time), time);

        ITopicResolver ResolverFor(ClientRequest request) =>
            injected is null ? lookup : new FaultInjectingResolver(lookup, injected, request);
    }

    public TopicLookup Lookup { get; }

    public ITopicResolver FetchResolver { get; }

    public MetadataUpdater Metadata { get; }

    public TopicService Topics { get; }

    public ProduceService Produce { get; }

    public TransactionalAppender Transactional { get; }

    public ProducerTransactionService Transactions { get; }

    public FetchService Fetch { get; }
}
