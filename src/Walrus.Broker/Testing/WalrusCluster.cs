using Walrus.Broker.Faults;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker;

/// <summary>
/// A cluster in this process that fails on command, for tests of what programs do then: with Kafka clients and with ours. It has free ports, which stay its own
/// over all lives of its nodes, and a folder that goes with it. Nodes count from 1.
/// </summary>
public sealed class WalrusCluster : IAsyncDisposable
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("walrus-");
    private readonly LinkSwitch _links = new();
    private readonly InjectedErrors _answers = new();
    private readonly ClusterMember[] _members;

    private WalrusCluster(int nodes, bool hasConsole) =>
        _members = [.. Enumerable.Range(1, nodes).Select(node => new ClusterMember(node, Path.Combine(_folder.FullName, $"node-{node}"), _links, _answers, hasConsole))];

    /// <summary>
    /// Where clients connect, all nodes with commas between them: <c>BootstrapServers</c> of Kafka clients, <c>WalrusClientOptions.Address</c> of ours.
    /// </summary>
    public string BootstrapServers => string.Join(',', _members.Select(static member => member.Address));

    /// <summary>The same as a URL.</summary>
    public string ConnectionString => "walrus://" + BootstrapServers;

    /// <summary>How many nodes it has, dead ones included.</summary>
    public int Nodes => _members.Length;

    /// <summary>Starts a cluster. When this returns it serves, and any minority of its nodes may fail.</summary>
    /// <param name="nodes">1 to 7.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static Task<WalrusCluster> StartAsync(int nodes = 3, CancellationToken cancellationToken = default) => StartAsync(nodes, hasConsole: false, cancellationToken);

    /// <summary>The same, where each node may serve the web console.</summary>
    internal static async Task<WalrusCluster> StartAsync(int nodes, bool hasConsole, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(nodes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nodes, Limits.ReplicationFactorMax);
        WalrusCluster cluster = new(nodes, hasConsole);
        try
        {
            ClusterMember first = cluster._members[0];
            await first.StartAsync(null, cancellationToken);
            await Task.WhenAll(cluster._members.Skip(1).Select(member => member.StartAsync(first.PeerAddress, cancellationToken)));
            await UntilAsync(() => cluster._members.All(member => first.HasVote(member.Node)), cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Where clients reach one node, running or not.</summary>
    public string AddressOf(int node) => Member(node).Address;

    /// <summary>The web console of one node, running or not.</summary>
    internal Uri ConsoleOf(int node) => Member(node).Console!;

    /// <summary>
    /// Kills a node as <c>kill -9</c> does: from this moment on it writes nothing and answers nothing. Its port stays taken, and connections to it are reset.
    /// </summary>
    public void Kill(int node) => Member(node).Kill();

    /// <summary>Starts a killed node again, with what it had on its disk. It serves when this returns.</summary>
    /// <exception cref="InvalidOperationException">It runs.</exception>
    public Task RestartAsync(int node, CancellationToken cancellationToken = default) => Member(node).StartAsync(null, cancellationToken);

    /// <summary>
    /// Completes when the running nodes have all copies of all entries again: a node that was away may have missed some, and until it has fetched them another
    /// one that fails may take the last ones along. For tests that kill one node after the other.
    /// </summary>
    public async Task WaitForCopiesAsync(CancellationToken cancellationToken = default)
    {
        while (_members.FirstOrDefault(static member => member.IsRunning) is not { } asked || !await asked.IsWholeAsync(_members.Count(static member => member.IsRunning)))
        {
            await Task.Delay(LookInterval, TimeProvider.System, cancellationToken);
        }
    }

    /// <summary>Stops a node for a while, as a long pause of a virtual machine does: it answers nothing, and its clients' connections stay open.</summary>
    public void Pause(int node) => Member(node).Pause();

    /// <summary>A paused node goes on, also with what it was asked meanwhile.</summary>
    public void Resume(int node) => Member(node).Resume();

    /// <summary>Cuts the link between two nodes; clients reach both.</summary>
    public void CutLink(int one, int other) => _links.Cut(Member(one).Node, Member(other).Node);

    /// <summary>Mends it.</summary>
    public void HealLink(int one, int other) => _links.Heal(Member(one).Node, Member(other).Node);

    /// <summary>Lets a node's disk be full: within about a second it takes no entries, and others lead what it has led.</summary>
    public void FillDisk(int node) => Member(node).IsDiskFull = true;

    /// <summary>Gives the disk its room back.</summary>
    public void EmptyDisk(int node) => Member(node).IsDiskFull = false;

    /// <summary>
    /// The next request of a client about a topic, to whichever node, is answered with an error, and not carried out. Several wait for their turn.
    /// </summary>
    /// <param name="request">Which.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="error">What a Kafka client is told; one of ours is told the same in words.</param>
    public void AnswerNext(ClientRequest request, string topic, KafkaError error) => _answers.Add(request, new TopicName(topic).Value, error);

    /// <summary>The node that leads a partition, where entries go to: a running one.</summary>
    /// <exception cref="OperationCanceledException">The topic did not come, or it had no leader, before the token was cancelled.</exception>
    public async Task<int> LeaderOfAsync(string topic, int partition = 0, CancellationToken cancellationToken = default)
    {
        TopicName name = new(topic);
        int? leader = null;
        await UntilAsync(() => (leader = _members.Select(member => member.LeaderOf(name, partition)).FirstOrDefault(found => found is { } node && _members[node - 1].IsRunning)) is not null, cancellationToken);
        return leader!.Value;
    }

    /// <summary>Makes another node lead a partition, and returns which.</summary>
    /// <exception cref="OperationCanceledException">There was no other node to lead it before the token was cancelled.</exception>
    public async Task<int> MoveLeaderAsync(string topic, int partition = 0, CancellationToken cancellationToken = default)
    {
        int before = await LeaderOfAsync(topic, partition, cancellationToken);
        int after = before;
        while (after == before)
        {
            await _members[before - 1].HandOverAsync(new TopicName(topic), partition, cancellationToken);
            await Task.Delay(LookInterval, TimeProvider.System, cancellationToken);
            after = await LeaderOfAsync(topic, partition, cancellationToken);
        }

        return after;
    }

    /// <summary>Ends all nodes, and removes what they had.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (ClusterMember member in _members)
        {
            member.Kill(); // What they have goes with them: there is nothing to hand over.
        }

        await Task.WhenAll(_members.Select(static member => member.DisposeAsync().AsTask()));
        _folder.Delete(recursive: true);
    }

    private static async Task UntilAsync(Func<bool> isSo, CancellationToken cancellationToken)
    {
        while (!isSo())
        {
            await Task.Delay(LookInterval, TimeProvider.System, cancellationToken);
        }
    }

    private ClusterMember Member(int node)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(node, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(node, Nodes);
        return _members[node - 1];
    }
}
