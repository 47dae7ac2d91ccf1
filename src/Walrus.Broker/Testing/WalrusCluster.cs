using Walrus.Broker.Faults;
using Walrus.Broker.Hosting;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.ObjectStorage;

namespace Walrus.Broker;

/// <summary>
/// An in-process cluster with fault injection, for testing Kafka and Walrus clients. It uses a temporary directory and free ports, and
/// client ports stay the same across restarts. Node numbers start at 1.
/// </summary>
public sealed class WalrusCluster : IAsyncDisposable
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("walrus-");
    private readonly LinkSwitch _links = new();
    private readonly InjectedErrors _errors = new();
    private readonly ClusterMember[] _members;

    private WalrusCluster(int nodes, WalrusBrokerOptions options)
    {
        options = options with { ObjectStore = options.ObjectStore ?? new FolderObjectStore(Path.Combine(_folder.FullName, "tier")) };
        _members =
        [
            .. Enumerable.Range(1, nodes)
            .Select(node => new ClusterMember(node, Path.Combine(_folder.FullName, $"node-{node}"), _links, _errors, options)),
        ];
        TestKit = new WalrusTestKit(ChooseHost, options.DefaultPartitions);
    }

    /// <summary>The comma-separated client addresses, for Kafka's <c>bootstrap.servers</c> or <c>WalrusClientOptions.Address</c>.</summary>
    public string BootstrapServers => string.Join(',', _members.Select(static member => member.Address));

    /// <summary>The client addresses as a <c>walrus://</c> URL.</summary>
    public string ConnectionString => "walrus://" + BootstrapServers;

    /// <summary>The comma-separated URLs of the schema registry, for <c>SchemaRegistryConfig.Url</c>.</summary>
    /// <exception cref="InvalidOperationException">The cluster was started without
    /// <see cref="WalrusBrokerOptions.SchemaRegistry"/>.</exception>
    public string SchemaRegistryUrl => string.Join(',', _members.Select(static member => WalrusBroker.RegistryUrlOf(member.Console)));

    /// <summary>The number of nodes, including killed ones.</summary>
    public int Nodes => _members.Length;

    /// <summary>Seeds records, waits for records and consumer groups, and resets the data between tests.</summary>
    public WalrusTestKit TestKit { get; }

    /// <summary>Starts a cluster. When the task completes, the cluster is ready and tolerates the failure of any minority.</summary>
    /// <param name="nodes">The number of nodes, from 1 to 7.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    public static Task<WalrusCluster> StartAsync(int nodes = 3, CancellationToken cancellationToken = default) =>
        StartAsync(new WalrusBrokerOptions(), nodes, cancellationToken);

    /// <summary>Starts a cluster whose nodes share <paramref name="options"/>.</summary>
    /// <param name="options">
    /// The options for all nodes. Those that apply to a single broker, such as the data directory and the client port, must stay unset. If
    /// <see cref="WalrusBrokerOptions.HttpPort"/> is not 0, node 1 uses that port and the other nodes use the following ports.
    /// </param>
    /// <param name="nodes">The number of nodes, from 1 to 7.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    /// <exception cref="InvalidOperationException">One of the initial topics or users could not be created.</exception>
    public static async Task<WalrusCluster> StartAsync(
        WalrusBrokerOptions options, int nodes = 3, CancellationToken cancellationToken = default)
    {
        if (options is not { DataDirectory: null, Port: 0, NodeId: 1, Join: null, NodePort: 0, CertificatesDirectory: null })
        {
            throw new ArgumentException(
                "DataDirectory, Port, NodeId, Join, NodePort and CertificatesDirectory apply to a single broker; leave them unset.",
                nameof(options));
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(nodes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nodes, NodeId.ReplicationFactorMax);
        WalrusCluster cluster = new(nodes, options);
        try
        {
            ClusterMember first = cluster._members[0];
            await first.StartAsync(null, cancellationToken);
            await Task.WhenAll(cluster._members.Skip(1).Select(member => member.StartAsync(first.PeerAddress, cancellationToken)));
            await UntilAsync(() => cluster._members.All(member => first.HasVote(member.Node)), cancellationToken);
            await first.CreateInitialResourcesAsync(cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns a node's client address, whether or not the node is running.</summary>
    public string AddressOf(int node) => Member(node).Address;

    /// <summary>Returns the URL of a node's console and HTTP API.</summary>
    /// <exception cref="InvalidOperationException">The cluster was started without an HTTP port.</exception>
    public Uri HttpAddressOf(int node) =>
        Member(node).Console ?? throw new InvalidOperationException("HTTP is disabled; start the cluster with the option HttpPort.");

    /// <summary>
    /// Kills a node, like <c>kill -9</c>. Disk writes and responses stop immediately. The port stays bound, and connections to it are
    /// reset.
    /// </summary>
    public void Kill(int node) => Member(node).Kill();

    /// <summary>Restarts a killed node with its existing data, and waits until it is ready.</summary>
    /// <exception cref="InvalidOperationException">The node is already running.</exception>
    public Task RestartAsync(int node, CancellationToken cancellationToken = default) => Member(node).StartAsync(null, cancellationToken);

    /// <summary>
    /// Waits until all replicas have caught up. Call it between killing nodes, so that a restarted node catches up before the next one
    /// fails.
    /// </summary>
    public async Task WaitForCopiesAsync(CancellationToken cancellationToken = default)
    {
        while (_members.FirstOrDefault(static member => member.IsRunning) is not { } asked
            || !await asked.IsWholeAsync(_members.Count(static member => member.IsRunning)))
        {
            await Task.Delay(LookInterval, TimeProvider.System, cancellationToken);
        }
    }

    /// <summary>Simulates a long process pause. The node stops responding, but client connections stay open.</summary>
    public void Pause(int node) => Member(node).Pause();

    /// <summary>Resumes a paused node, which then processes the requests that were sent during the pause.</summary>
    public void Resume(int node) => Member(node).Resume();

    /// <summary>Partitions two nodes from each other. Clients can still reach both.</summary>
    public void CutLink(int one, int other) => _links.Cut(Member(one).Node, Member(other).Node);

    /// <summary>Restores the link between two nodes.</summary>
    public void HealLink(int one, int other) => _links.Heal(Member(one).Node, Member(other).Node);

    /// <summary>
    /// Simulates a full disk. Within about a second, the node stops accepting records and its partitions move to other leaders.
    /// </summary>
    public void FillDisk(int node) => Member(node).IsDiskFull = true;

    /// <summary>Reverses <see cref="FillDisk"/>.</summary>
    public void EmptyDisk(int node) => Member(node).IsDiskFull = false;

    /// <summary>
    /// Fails the next produce, fetch or commit request, on any node, without executing it. Repeated calls queue further errors.
    /// </summary>
    /// <param name="request">The type of request to fail.</param>
    /// <param name="topic">The topic name, or for <see cref="ClientRequest.Commit"/> the transactional ID.</param>
    /// <param name="error">
    /// The error for a Kafka client. A native client gets a corresponding error message. <see cref="KafkaError.TransactionAbortable"/>
    /// makes a producer abort its transaction.
    /// </param>
    public void AnswerNext(ClientRequest request, string topic, KafkaError error) =>
        _errors.Add(request, request == ClientRequest.Commit ? topic : new TopicName(topic).Value, error);

    /// <summary>Aborts a producer's open transaction and fences the producer, as the start of another instance does.</summary>
    /// <exception cref="InvalidOperationException">The ID has no open transaction, or its coordinator is unavailable.</exception>
    public Task AbortTransactionAsync(string transactionalId) =>
        _members.First(static member => member.IsRunning).AbortTransactionAsync(transactionalId);

    /// <summary>Waits until a running node leads the partition, and returns that node's number.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled before the partition had a leader.</exception>
    public async Task<int> LeaderOfAsync(string topic, int partition = 0, CancellationToken cancellationToken = default)
    {
        TopicName name = new(topic);
        int? leader = null;
        await UntilAsync(
            () => (leader = _members.Select(member => member.LeaderOf(name, partition)).FirstOrDefault(
                found => found is { } node && _members[node - 1].IsRunning)) is not null,
            cancellationToken);
        return leader!.Value;
    }

    /// <summary>Moves a partition's leadership to another node, and returns the new leader.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled before another node took over.</exception>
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

    /// <summary>Stops all nodes and deletes their data.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (ClusterMember member in _members)
        {
            member.Kill(); // The data is deleted anyway, so a graceful shutdown is unnecessary.
        }

        await Task.WhenAll(_members.Select(static member => member.DisposeAsync().AsTask()));
        TemporaryData.Delete(_folder);
    }

    private static async Task UntilAsync(Func<bool> isSo, CancellationToken cancellationToken)
    {
        while (!isSo())
        {
            await Task.Delay(LookInterval, TimeProvider.System, cancellationToken);
        }
    }

    private NodeHost ChooseHost() =>
        _members.MaxBy(static member => (member.IsConnected, member.IsRunning))?.Host
        ?? throw new InvalidOperationException("No node of the cluster is running; restart one.");

    private ClusterMember Member(int node)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(node, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(node, Nodes);
        return _members[node - 1];
    }
}
