using Confluent.Kafka;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>One run of <c>kafka-tokens</c>: the broker's CPU time for a Produce and its Fetch, with and without 200 groups.</summary>
internal static class TokenBench
{
    private const int Rounds = 40;
    private const int UnmeasuredRounds = 10;
    private const int RecordsPerRound = 500;

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        TokenSigner signer = new();
        options = options with { Flags = signer.Publish(Path.Combine(options.Directory, "keys.json")) };
        await using BrokerCluster cluster = await BrokerCluster.StartAsync(broker, 1, options, token);
        await using WalrusConnection walrus = new(cluster.Servers);
        string[] groups = [.. Enumerable.Range(0, 200).Select(static number => $"{number:D42}")];
        IEnumerable<string> principals = groups.Select(static group => $"Group:{group}").Append("user");
        GrantDocument[] grants = [.. principals.Select(static who => new GrantDocument(who, "all", "topic", "*"))];
        await walrus.Admin.ChangeAccessAsync(new() { Grants = [.. grants, new("*", "all", "group", "*")] }, token);
        await Task.WhenAll(cluster.CreateTopicAsync("user", 1, token), cluster.CreateTopicAsync("member", 1, token));
        using ClientPair user = new(cluster, "user", signer.Sign("user", [], TimeSpan.FromHours(1)));
        using ClientPair member = new(cluster, "member", signer.Sign("member", groups, TimeSpan.FromHours(1)));

        (double User, double Member)[] costs = new (double, double)[Rounds];
        for (int round = 0; round < Rounds; round++)
        {
            costs[round] = (user.Measure(token), member.Measure(token));
        }

        results.Add(broker, "a grant for the user", new Figure("broker µs", costs[UnmeasuredRounds..].Average(static cost => cost.User)));
        results.Add(broker, "200 granted groups", new Figure("broker µs", costs[UnmeasuredRounds..].Average(static cost => cost.Member)));
    }

    private static long InAnHour => TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeSeconds();

    private sealed class ClientPair : IDisposable
    {
        private readonly BrokerCluster _cluster;
        private readonly string _topic;
        private readonly IProducer<Null, byte[]> _producer;
        private readonly IConsumer<Ignore, byte[]> _consumer;

        public ClientPair(BrokerCluster cluster, string topic, string jwt)
        {
            (_cluster, _topic) = (cluster, topic);
            _producer = new ProducerBuilder<Null, byte[]>(new ProducerConfig(Connection()) { LingerMs = 0 }).Build();
            _consumer = new ConsumerBuilder<Ignore, byte[]>(new ConsumerConfig(Connection()) { GroupId = topic, EnableAutoCommit = false })
                .Build();
            _producer.OAuthBearerSetToken(jwt, InAnHour * 1_000, topic);
            _consumer.OAuthBearerSetToken(jwt, InAnHour * 1_000, topic);
            _consumer.Assign(new TopicPartitionOffset(topic, 0, 0));

            ClientConfig Connection() => new()
            {
                BootstrapServers = cluster.Servers,
                SecurityProtocol = SecurityProtocol.SaslPlaintext,
                SaslMechanism = SaslMechanism.OAuthBearer,
            };
        }

        /// <summary>Returns the microseconds per record.</summary>
        public double Measure(CancellationToken token)
        {
            TimeSpan before = _cluster.ProcessorTime;
            for (int record = 0; record < RecordsPerRound; record++)
            {
                _producer.Produce(_topic, new() { Value = new byte[100] });
                _ = _consumer.Consume(token);
            }

            return (_cluster.ProcessorTime - before).TotalMicroseconds / RecordsPerRound;
        }

        public void Dispose()
        {
            _producer.Dispose();
            _consumer.Dispose();
        }
    }
}
