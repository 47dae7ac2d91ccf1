using Walrus.Kafka.Coordination;
using Walrus.Kafka.Groups;

namespace Walrus.Kafka.Tests.Groups;

/// <summary>A coordinator's table with a clock in the test's hand. Requests are named by their askers.</summary>
internal sealed class Bench(TimeSpan firstDelay = default)
{
    private int _ids;

    public GroupTable Table { get; private set; } = null!;

    public TimeSpan Now { get; set; } = TimeSpan.FromHours(1);

    public List<GroupRecord> Log { get; } = [];

    public Bench Begin()
    {
        Table = new GroupTable(firstDelay, () => new Guid(++_ids, 0, 0, new byte[8]));
        return this;
    }

    /// <summary>A new coordinator that knows what the log says.</summary>
    public void TakeOver()
    {
        byte[][] log = [.. Log.Select(GroupRecordCodec.Encode)];
        Begin();
        foreach (byte[] record in log)
        {
            Table.Apply(GroupRecordCodec.Decode(record)!, Now);
        }
    }

    public Dictionary<string, IKafkaResponse> Do(Action<GroupTable, CoordinatorEffects> what)
    {
        CoordinatorEffects effects = new();
        what(Table, effects);
        Log.AddRange(effects.Records.Cast<GroupRecord>());
        return effects.Answers.ToDictionary(answer => (string)answer.Asker, answer => answer.Answer);
    }

    public Dictionary<string, IKafkaResponse> Join(
        string asker,
        string member = "",
        string? instance = null,
        short version = 3,
        string protocols = "range",
        string data = "",
        double rebalanceSeconds = 60) =>
        Do((table, effects) => table.Join(
            new JoinGroupRequest(
                "billing",
                TimeSpan.FromSeconds(10),
                TimeSpan.FromSeconds(rebalanceSeconds),
                member,
                instance,
                "consumer",
                [.. protocols.Split(',').Select(name => new GroupProtocol(name, System.Text.Encoding.ASCII.GetBytes(name + data)))]),
            version,
            new GroupClient(asker, "/127.0.0.1"),
            asker,
            Now,
            effects));

    public Dictionary<string, IKafkaResponse> Sync(string asker, string member, int generation, params string[] assigned) =>
        Do((table, effects) => table.Sync(
            new SyncGroupRequest(
                "billing",
                new MemberReference(member, null, generation),
                null,
                null,
                ChecksProtocol: false,
                [.. assigned.Select(to => new MemberAssignment(to, System.Text.Encoding.ASCII.GetBytes("for " + to)))]),
            asker,
            Now,
            effects));

    public KafkaError Heartbeat(string member, int generation, string? instance = null) =>
        Table.Heartbeat(new HeartbeatRequest("billing", new MemberReference(member, instance, generation)), Now);

    public Dictionary<string, IKafkaResponse> Pass(double seconds)
    {
        Now += TimeSpan.FromSeconds(seconds);
        return Do((table, effects) => table.Advance(Now, effects));
    }

    /// <summary>Two members that know what they read: the first leads.</summary>
    public (string Leader, string Follower) Settle()
    {
        string leader = ((JoinGroupResponse)Join("a")["a"]).MemberId;
        Sync("a", leader, 1, leader);
        Join("b").ShouldBeEmpty();
        Dictionary<string, IKafkaResponse> joined = Join("a", leader);
        string follower = ((JoinGroupResponse)joined["b"]).MemberId;
        Sync("b", follower, 2).ShouldBeEmpty();
        Sync("a", leader, 2, leader, follower).Count.ShouldBe(2);
        return (leader, follower);
    }
}
