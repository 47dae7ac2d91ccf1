using Walrus.Cli.Bench.Run;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Bench.Plan;

/// <summary>The benchmark parameters, validated by <see cref="Problem"/>.</summary>
internal sealed record BenchPlan
{
    /// <summary>Maximum requests in flight across all connections.</summary>
    public const int LanesMax = 65_536;

    /// <summary>Maximum benchmark duration.</summary>
    public static readonly TimeSpan DurationMax = TimeSpan.FromHours(12);

    public required BenchWorkload Workload { get; init; }

    /// <summary>The nodes to which connections are assigned round-robin.</summary>
    public required IReadOnlyList<ServerAddress> Nodes { get; init; }

    /// <summary>The nodes' metrics endpoints.</summary>
    public IReadOnlyList<ServerAddress> Http { get; init; } = [];

    public int Connections { get; init; } = 8;

    /// <summary>Requests in flight per connection.</summary>
    public int Depth { get; init; } = 1;

    /// <summary>The size of each record, in bytes.</summary>
    public int EntryBytes { get; init; } = 100;

    public int Topics { get; init; } = 1;

    /// <summary>Partitions per topic.</summary>
    public int Partitions { get; init; } = 1;

    /// <summary>The acknowledgement mode, or null for the cluster default.</summary>
    public AckMode? Acks { get; init; }

    /// <summary>The number of records per produce or consume operation.</summary>
    public int Batch { get; init; } = 1;

    /// <summary>
    /// The target rate in operations per second (open loop). If null, each worker starts its next operation when the previous one completes
    /// (closed loop).
    /// </summary>
    public int? Rate { get; init; }

    /// <summary>The number of records that are written in advance for the consume benchmark.</summary>
    public int Entries { get; init; } = 200_000;

    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan WarmUp { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The topic name prefix.</summary>
    public required string Name { get; init; }

    /// <summary>Whether to keep the topics after the run.</summary>
    public bool Keep { get; init; }

    public required TimeSpan Timeout { get; init; }

    public ClientSecurity Security { get; init; } = ClientSecurity.None;

    /// <summary>The number of producer connections.</summary>
    public int Producers => Workload switch
    {
        BenchWorkload.Consume => 0,
        BenchWorkload.Mixed => (Connections + 1) / 2,
        _ => Connections,
    };

    /// <summary>The number of consumer connections.</summary>
    public int Consumers => Workload switch
    {
        BenchWorkload.Produce => 0,
        BenchWorkload.Consume => Connections,
        BenchWorkload.EndToEnd => Topics,
        _ => Connections / 2,
    };

    /// <summary>Returns the name of the benchmark topic with this zero-based index.</summary>
    public string TopicName(int number) => $"{Name}-{number + 1}";

    /// <summary>Returns an error message if the options conflict, or null.</summary>
    public string? Problem()
    {
        if (!Walrus.TopicName.TryParse(TopicName(Topics - 1), out _))
        {
            return $"--name: '{Name}' plus a numeric suffix is not a topic name: "
                + $"use 1 to {NameRules.CharsMax} bytes without white space and control characters";
        }

        if ((long)Connections * Depth > LanesMax)
        {
            return $"--connections times --depth must be at most {LanesMax}";
        }

        if (Workload == BenchWorkload.Mixed && Connections < 2)
        {
            return "the 'mixed' workload needs at least 2 --connections: half produce and half consume";
        }

        if ((long)EntryBytes * Batch > StampedEntry.BytesMax)
        {
            return $"--size times --batch must be at most {StampedEntry.BytesMax} bytes, because each batch is sent as one request";
        }

        return Duration > DurationMax || WarmUp > DurationMax
            ? $"--duration and --warm-up must be at most {DurationMax.TotalHours} hours"
            : null;
    }
}
