using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Bench.Run;
using Walrus.Cli.Infrastructure;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Bench.Plan;

/// <summary>The command-line options of <c>bench</c>. Each is validated when it is parsed.</summary>
internal sealed class BenchOptions
{
    /// <summary>Maximum benchmark connections. Matches the default of <c>--max-connections</c>.</summary>
    public const int ConnectionsMax = 10_000;

    /// <summary>Maximum requests in flight per connection.</summary>
    public const int DepthMax = 1_024;

    /// <summary>Maximum topics per benchmark.</summary>
    public const int TopicsMax = 2_000;

    /// <summary>Maximum target rate in operations per second.</summary>
    public const int RateMax = 10_000_000;

    /// <summary>Maximum entries preloaded for a consumer benchmark.</summary>
    public const int EntriesMax = 100_000_000;

    private readonly Option<ServerAddress[]> _nodes =
        Addresses("--node", "Broker to connect to. Repeat to spread connections round-robin (default: --addr)");
    private readonly Option<ServerAddress[]> _http =
        Addresses("--http", "HTTP address of a node whose CPU and memory usage to report. Repeatable (default: none)");
    private readonly Option<long?> _connections =
        Number("--connections", "Number of connections (default: 8)", ConnectionsMax, "-c");
    private readonly Option<long?> _depth = Number("--depth", "Requests in flight per connection (default: 1)", DepthMax, "-d");
    private readonly Option<long?> _size = Arguments.Number(
        "--size", "Record size in bytes (default: 100)", "BYTES", StampedEntry.BytesMin, StampedEntry.BytesMax, "-s");
    private readonly Option<long?> _topics = Number("--topics", "Number of topics (default: 1)", TopicsMax);
    private readonly Option<long?> _partitions = Number("--partitions", "Partitions per topic (default: 1)", PartitionNumber.PartitionsMax);
    private readonly Option<long?> _batch = Number(
        "--batch",
        "Records per operation. Above 1, uses PRODUCE and TAKE instead of PUT and GET (default: 1)",
        BenchLoad.BenchBatchEntriesMax);
    private readonly Option<long?> _rate =
        Number("--rate", "Total operations per second, sent on a fixed schedule (default: as fast as possible)", RateMax);
    private readonly Option<long?> _entries =
        Number("--entries", "Records to write before the consume workload starts (default: 200000)", EntriesMax);
    private readonly Option<AckMode?> _acks = new("--acks")
    {
        Description = "Acknowledgement mode of the benchmark topics (default: the cluster's)",
        HelpName = "none|leader|quorum",
        CustomParser = result =>
        {
            var word = result.Tokens[0].Value;
            foreach (var mode in Enum.GetValues<AckMode>())
            {
                if (string.Equals(mode.ToString(), word, StringComparison.OrdinalIgnoreCase))
                {
                    return mode;
                }
            }

            result.AddError($"--acks: '{word}' must be none, leader or quorum");
            return null;
        },
    };

    private readonly Option<TimeSpan?> _duration = GlobalOptions.DurationOption("--duration", "Measurement duration (default: 10s)");
    private readonly Option<TimeSpan?> _warmUp =
        GlobalOptions.DurationOption("--warm-up", "Warm-up duration before the measurement (default: 2s)");
    private readonly Option<string?> _name =
        new("--name") { Description = "Name prefix of the benchmark topics (default: bench-DATE-TIME)", HelpName = "NAME" };
    private readonly Option<bool> _keep = new("--keep") { Description = "Keep the benchmark topics instead of deleting them" };

    public void AddTo(Command command)
    {
        Option[] all =
        [
            _nodes, _http, _connections, _depth, _size, _topics, _partitions, _acks, _batch, _rate, _entries, _duration, _warmUp, _name,
            _keep,
        ];
        foreach (var option in all)
        {
            command.Options.Add(option);
        }
    }

    public BenchPlan Read(ParseResult result, BenchWorkload workload, CommandSession session)
    {
        if (workload != BenchWorkload.Consume && result.GetValue(_entries) is not null)
        {
            session.Warn("--entries is ignored: it applies only to the consume workload");
        }

        var plan = new BenchPlan
        {
            Workload = workload,
            Nodes = result.GetValue(_nodes) is { Length: > 0 } nodes ? nodes : [.. session.Settings.Address.Servers],
            Http = result.GetValue(_http) ?? [],
            Name = result.GetValue(_name) ?? session.Time.GetUtcNow().ToString("'bench-'yyyyMMdd-HHmmss", CultureInfo.InvariantCulture),
            Acks = result.GetValue(_acks),
            Keep = result.GetValue(_keep),
            Timeout = session.Settings.Timeout,
            Security = session.Settings.Security,
        };
        return plan with
        {
            Connections = (int)(result.GetValue(_connections) ?? plan.Connections),
            Depth = (int)(result.GetValue(_depth) ?? plan.Depth),
            EntryBytes = (int)(result.GetValue(_size) ?? plan.EntryBytes),
            Topics = (int)(result.GetValue(_topics) ?? plan.Topics),
            Partitions = (int)(result.GetValue(_partitions) ?? plan.Partitions),
            Batch = (int)(result.GetValue(_batch) ?? plan.Batch),
            Rate = (int?)result.GetValue(_rate),
            Entries = (int)(result.GetValue(_entries) ?? plan.Entries),
            Duration = result.GetValue(_duration) ?? plan.Duration,
            WarmUp = result.GetValue(_warmUp) ?? plan.WarmUp,
        };
    }

    private static Option<long?> Number(string name, string description, long max, params string[] aliases) =>
        Arguments.Number(name, description, "N", 1, max, aliases);

    private static Option<ServerAddress[]> Addresses(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "HOST:PORT",
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = false,
        CustomParser = result =>
        {
            List<ServerAddress> addresses = [];
            foreach (var token in result.Tokens)
            {
                if (ServerAddress.TryParse(token.Value, out var address, out var error))
                {
                    addresses.Add(address);
                }
                else
                {
                    result.AddError($"{name}: {error}");
                }
            }

            return [.. addresses];
        },
    };
}
