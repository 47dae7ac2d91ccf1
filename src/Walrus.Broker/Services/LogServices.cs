using Walrus.Broker.Faults;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Services;

/// <summary>
/// The topic, produce and fetch services. They do not depend on <c>ClusterNode</c>, so the cluster simulator runs them too.
/// </summary>
internal sealed class LogServices
{
    private readonly InjectedErrors? _injected;

    public LogServices(
        IClusterView view,
        TopicLookup lookup,
        IMetadataProposer proposer,
        IDataPlane data,
        TimeProvider time,
        InjectedErrors? injected = null,
        TierController? tiering = null)
    {
        (Lookup, _injected) = (lookup, injected);
        FetchResolver = ResolverFor(ClientRequest.Fetch);
        Metadata = new MetadataUpdater(proposer, time);
        Topics = new TopicService(view, lookup, Metadata, data.Ends, time) { Tiering = tiering };
        Produce = new ProduceService(view, lookup, ResolverFor(ClientRequest.Produce), data.Router, Metadata, time);
        Transactional = new TransactionalAppender(Produce, join => data.Transactions.SendAsync(join));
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

    public FetchService Fetch { get; }

    /// <summary>Returns the next error that a test has injected for commits of this transactional ID.</summary>
    public KafkaError? TakeInjectedCommitError(string transactionalId) => _injected?.Take(ClientRequest.Commit, transactionalId);
}
