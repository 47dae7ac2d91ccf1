using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Tests.Health;

/// <summary>The health trackers of a cluster, which exchange their reports in virtual time.</summary>
internal sealed class ReportingCluster
{
    private readonly Dictionary<int, HealthTracker> _trackers = [];
    private readonly Dictionary<int, int> _incarnations = [];
    private readonly ClusterTimeouts _timeouts;
    private readonly int[] _nodes;
    private TimeSpan _now;

    public ReportingCluster(int nodes, ClusterTimeouts? timeouts = null)
    {
        _timeouts = timeouts ?? ClusterTimeouts.Default;
        _nodes = [.. Enumerable.Range(1, nodes)];
        Array.ForEach(_nodes, Restart);
        Run(seconds: 1);
    }

    public Dictionary<int, double> DiskDelaySeconds { get; } = [];

    /// <summary>The connections that are down, each in one direction.</summary>
    public HashSet<(int From, int To)> Blocked { get; } = [];

    public HashSet<int> Paused { get; } = [];

    public void Cut(int node, params int[] peers) => Blocked.UnionWith(peers.SelectMany(peer => new[] { (node, peer), (peer, node) }));

    public void Restart(int node)
    {
        _incarnations[node] = _incarnations.GetValueOrDefault(node) + 1;
        _trackers[node] = new HealthTracker(Scene.Life(node, _incarnations[node]), _timeouts);
        Paused.Remove(node);
    }

    public void BeginStop(int node) => _trackers[node].IsStopping = true;

    public void Run(double seconds)
    {
        for (TimeSpan end = _now + TimeSpan.FromSeconds(seconds); _now < end; _now += ClusterTimeouts.ReportInterval)
        {
            foreach (int from in _nodes.Except(Paused))
            {
                DiskHealth disk = new(TimeSpan.FromSeconds(DiskDelaySeconds.GetValueOrDefault(from)), null);
                HealthReport report = _trackers[from].Assess(MembersOf(from), disk, _now);
                foreach (int to in _nodes.Where(to => _nodes.Any(relay => Reaches(from, relay) && Reaches(relay, to))))
                {
                    _trackers[to].Receive(report, _now);
                }
            }
        }
    }

    public void FailOver(NodeIncarnation leader, int? unaware = null) =>
        Array.ForEach([.. _nodes.Where(node => node != unaware)], node => _trackers[node].RecordFailover(leader, _now));

    public ClusterHealth SeenBy(int node) => _trackers[node].Describe(MembersOf(node), _now);

    /// <summary>Returns the unhealthy nodes as text. Fails unless all running nodes agree.</summary>
    public string Conditions() => _nodes.Except(Paused)
        .Select(node => string.Join(", ", SeenBy(node).Conditions.Select(pair => $"{pair.Key} {pair.Value}")))
        .Distinct()
        .ShouldHaveSingleItem();

    private bool Reaches(int from, int to) => !Paused.Contains(to) && !Blocked.Contains((from, to));

    private MemberConnection[] MembersOf(int node) =>
        [.. _nodes.Select(to => new MemberConnection(new NodeId(to), Reaches(node, to) ? new Incarnation(_incarnations[to]) : null))];
}
