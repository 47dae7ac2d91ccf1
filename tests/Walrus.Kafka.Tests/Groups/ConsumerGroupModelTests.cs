using Walrus.Kafka.Coordination;
using Walrus.Kafka.Groups;

namespace Walrus.Kafka.Tests.Groups;

/// <summary>
/// Members of KIP-848 join, leave and resubscribe while topics change, responses are lost, and coordinators fail over with a part of their
/// last records.
/// </summary>
public sealed class ConsumerGroupModelTests
{
    [Theory]
    [InlineData("uniform")]
    [InlineData("range")]
    public void Group_InRandomHistories_NeverHasTwoOwnersAndConverges(string assignor)
    {
        for (int seed = 0; seed < 150; seed++)
        {
            Should.NotThrow(new World(seed, assignor).Run, $"seed {seed}");
        }
    }

    private sealed class Member(string id, string? instance, string[] topics, string? pattern)
    {
        public ConsumerGroupHeartbeatRequest Request { get; set; } =
            new("g", id, 0) { InstanceId = instance, RebalanceTimeout = TimeSpan.FromHours(1), Topics = topics, Pattern = pattern };

        public HashSet<(Guid Topic, int Partition)> Owned { get; set; } = [];

        public bool IsLeaving { get; set; }

        public bool Wants(CatalogTopic topic) => Request.Topics!.Contains(topic.Name) || Request.Pattern is "t.*";
    }

    private sealed class World(int seed, string assignor)
    {
        private readonly Random _random = new(seed);
        private readonly List<Member> _members = [];
        private readonly List<byte[]> _log = [];
        private readonly CatalogTopic[] _topics = new CatalogTopic[3];
        private TopicCatalog _catalog = TopicCatalog.Empty;
        private GroupTable _table = null!;
        private TimeSpan _now;
        private int _ids;

        private bool IsHomogeneous => seed % 2 == 0;

        public void Run()
        {
            Array.ForEach([0, 1, 2], ChangeTopic);
            FailOver();
            for (int step = 0; step < 200; step++)
            {
                _now += TimeSpan.FromMilliseconds(_random.Next(60));
                Member? any = _members.Count == 0 ? null : _members[_random.Next(_members.Count)];
                switch (_random.Next(24))
                {
                    case 0 or 1 when _members.Count < 6:
                        string id = $"member {++_ids}";
                        _members.Add(
                            new Member(id, _ids % 3 == 0 ? id : null, Subscribe(), !IsHomogeneous && _ids % 4 == 0 ? "t.*" : null));
                        break;
                    case 2 when any is not null:
                        (any.IsLeaving, any.Owned) = (true, []);
                        break;
                    case 3:
                        any?.Request = any.Request with { Topics = Subscribe() };
                        break;
                    case 4:
                        ChangeTopic(_random.Next(_topics.Length));
                        break;
                    default:
                        Heartbeat(any, mayFail: true);
                        break;
                }
            }

            for (int round = 0; round < 5; round++)
            {
                _now += TimeSpan.FromSeconds(1);
                _members.ToList().ForEach(member => Heartbeat(member, mayFail: false));
            }

            CheckConvergence();
        }

        private string[] Subscribe() => [.. _topics.Select(static topic => topic.Name).Where(_ => IsHomogeneous || _random.Next(3) > 0)];

        /// <summary>Adds partitions, or recreates the topic.</summary>
        private void ChangeTopic(int index)
        {
            _topics[index] = _topics[index] is { Partitions: < 8 } topic
                ? topic with { Partitions = topic.Partitions + 2 }
                : new CatalogTopic(new TopicId(++_ids), new Guid(_ids, 0, 0, new byte[8]), $"t{index}", _random.Next(1, 6));
            _catalog = new TopicCatalog([.. _topics.OfType<CatalogTopic>()], static (_, _) => true);
        }

        private void Heartbeat(Member? member, bool mayFail)
        {
            if (member is null)
            {
                return;
            }

            CoordinatorEffects effects = new();
            ConsumerGroupHeartbeatRequest request = member.Request with
            {
                Epoch = member.IsLeaving ? -1 : member.Request.Epoch,
                Assignor = assignor,
                Owned = [.. member.Owned.GroupBy(static key => key.Topic)
                    .Select(static topic => new AssignedTopic(topic.Key, [.. topic.Select(key => key.Partition)]))],
            };
            ConsumerGroupHeartbeatResponse response = _table.Heartbeat(request, new GroupClient("", ""), null, _now, effects);
            int fault = mayFail ? _random.Next(12) : -1;
            _log.AddRange(effects.Records.Take(fault == 0 ? _random.Next(effects.Records.Count + 1) : int.MaxValue)
                .Select(static record => record.Encode()));
            if (fault == 0)
            {
                FailOver();
            }
            else if (fault != 1 && member.IsLeaving)
            {
                _ = _members.Remove(member);
            }
            else if (fault != 1)
            {
                response.Error.ShouldBe(KafkaError.None, "nobody is fenced");
                response.Epoch.ShouldBeGreaterThanOrEqualTo(Math.Max(request.Epoch, 1));
                member.Request = member.Request with { Epoch = response.Epoch };
                member.Owned = [.. response.Assignment!.SelectMany(
                    static topic => topic.Partitions, static (topic, partition) => (topic.Id, partition))];
                _members.SelectMany(static one => one.Owned).ShouldBeUnique();
            }
        }

        private void FailOver()
        {
            _table = new GroupTable(default, Guid.NewGuid) { Topics = () => _catalog };
            foreach (byte[] record in _log)
            {
                _table.TryApply(record, _now).ShouldBeTrue();
                _table.Records().OfType<ConsumerGroupChanged>().SelectMany(static group => group.Members)
                    .SelectMany(static member => member.Held)
                    .ShouldBeUnique();
            }

            _log.Clear();
            _log.AddRange(_table.Snapshot().Select(static record => record.Encode()));
        }

        private void CheckConvergence()
        {
            foreach (CatalogTopic topic in _topics)
            {
                _members.Sum(member => member.Owned.Count(key => key.Topic == topic.Uuid && member.Wants(topic)))
                    .ShouldBe(_members.Exists(member => member.Wants(topic)) ? topic.Partitions : 0);
            }

            if (assignor == "uniform" && IsHomogeneous && _members.Count > 0)
            {
                (_members.Max(static member => member.Owned.Count) - _members.Min(static member => member.Owned.Count)).ShouldBeLessThan(2);
            }
        }
    }
}
