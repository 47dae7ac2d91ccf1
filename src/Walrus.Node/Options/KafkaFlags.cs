using System.CommandLine;
using Walrus.Broker.Configuration;
using static Walrus.Node.Options.FlagFactory;

namespace Walrus.Node.Options;

/// <summary>The flags of the Kafka protocol.</summary>
internal sealed class KafkaFlags
{
    public Option<OnOff> Enabled { get; } = Switch("--kafka", "Enables the Kafka protocol on the client ports.");

    public Option<int?> AdditionalPort { get; } = Flag<int?>(
        "--kafka-port",
        "PORT",
        "Additional client port, such as 9092. 0 selects a free port (default: none).",
        null,
        $"a port from 0 to {FlagParsers.PortMax}",
        TryOptionalPort);

    public Option<OnOff> CreateTopics { get; } =
        Switch("--kafka-create-topics", "Creates missing topics automatically for Kafka clients, like auto.create.topics.enable.");

    public Option<long> Partitions { get; } = Number(
        "--kafka-partitions",
        "N",
        "Default partition count for topics that Kafka clients create, like num.partitions.",
        1,
        1,
        PartitionNumber.PartitionsMax);

    public Option<long> RebalanceDelay { get; } = Number(
        "--kafka-rebalance-delay-ms",
        "MS",
        "Time that a new classic group waits for more members, like group.initial.rebalance.delay.ms.",
        (long)NodeOptions.FirstRebalanceDelayDefault.TotalMilliseconds,
        0,
        300_000);

    public Option<long> TransactionTimeoutMax { get; } = Number(
        "--kafka-transaction-max-timeout-ms",
        "MS",
        "Longest timeout that a transactional producer may request, like transaction.max.timeout.ms.",
        (long)ProducerLimits.TransactionTimeoutMax.TotalMilliseconds,
        NodeOptions.TransactionTimeoutMaxRangeMs.Min,
        NodeOptions.TransactionTimeoutMaxRangeMs.Max);

    public Option<Workarounds> DisabledWorkarounds { get; } = Flag(
        "--kafka-disable-workarounds",
        "NAME,...",
        "Turns off workarounds for bugs in librdkafka: first-batch, epoch-end, unstable-offsets or send-offsets.",
        Workarounds.None,
        "none, or a list of first-batch, epoch-end, unstable-offsets and send-offsets",
        TryWorkarounds);

    public NodeOptions Apply(ParseResult parsed, NodeOptions options) => options with
    {
        KafkaPort = parsed.GetValue(AdditionalPort),
        SpeaksKafka = parsed.GetValue(Enabled) == OnOff.On,
        KafkaPartitions = (int)parsed.GetValue(Partitions),
        FirstRebalanceDelay = TimeSpan.FromMilliseconds(parsed.GetValue(RebalanceDelay)),
        TransactionTimeoutMax = TimeSpan.FromMilliseconds(parsed.GetValue(TransactionTimeoutMax)),
        CreatesTopics = parsed.GetValue(CreateTopics) == OnOff.On,
        DisabledWorkarounds = parsed.GetValue(DisabledWorkarounds),
    };

    private static bool TryOptionalPort(string text, out int? port)
    {
        bool isPort = FlagParsers.TryPort(text, out int parsed);
        port = parsed;
        return isPort;
    }

    private static bool TryWorkarounds(string text, out Workarounds value) =>
        Enum.TryParse(text.Replace("-", "", StringComparison.Ordinal), ignoreCase: true, out value) && !text.Any(char.IsDigit);
}
