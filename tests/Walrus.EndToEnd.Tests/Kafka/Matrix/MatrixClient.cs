using Confluent.Kafka;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>A client library of the matrix, and how it behaves on Apache Kafka.</summary>
/// <param name="Name">The name that its driver takes.</param>
/// <param name="Missing">Why it cannot run, or null.</param>
/// <param name="StartAsync">Starts its driver, given the name and a folder for build outputs.</param>
internal sealed record MatrixClient(string Name, string? Missing, Func<string, string, Task<ClientDriver>> StartAsync)
{
    private static readonly CompressionType[] BuiltInCodecs = [CompressionType.None, CompressionType.Gzip];

    public static IReadOnlyList<MatrixClient> All { get; } =
    [
        new("Confluent.Kafka", Missing: null, static (_, _) => Task.FromResult<ClientDriver>(new ConfluentDriver())),
        new("java", ShareProgram.Missing, DriverPrograms.StartJavaAsync),
        new("kcat", DriverPrograms.KcatMissing, DriverPrograms.StartKcatAsync),
        new("sarama", DriverPrograms.GoMissing, DriverPrograms.StartGoAsync),
        new("franz-go", DriverPrograms.GoMissing, DriverPrograms.StartGoAsync),
        new("kafka-go", DriverPrograms.GoMissing, DriverPrograms.StartGoAsync)
        {
            IgnoresTransactions = true,

            // It has no idempotence.
            AtLeaderChanges = Anomalies.Redelivery | Anomalies.Duplicate,
        },
        new("kafkajs", DriverPrograms.NodeMissing, DriverPrograms.StartNodeAsync)
        {
            Codecs = BuiltInCodecs,

            // It reorders concurrent sends before they reach a broker, and gives a failed send's sequence numbers to the next one.
            InFlightMax = 1,
        },
        new("@platformatic/kafka", DriverPrograms.NodeMissing, DriverPrograms.StartNodeAsync)
        {
            // It retries each send separately. After OUT_OF_ORDER_SEQUENCE_NUMBER, it sends the batch again with a new producer ID.
            AtLeaderChanges = Anomalies.Redelivery | Anomalies.Duplicate | Anomalies.Reordering,
        },
        new("kafka-python", DriverPrograms.PythonMissing, DriverPrograms.StartPythonAsync)
        {
            Codecs = BuiltInCodecs,
            AtAnyTime = Anomalies.Redelivery,
        },
        new("aiokafka", DriverPrograms.PythonMissing, DriverPrograms.StartPythonAsync) { Codecs = BuiltInCodecs },
    ];

    public static TheoryData<string> Names => [.. All.Select(static client => client.Name)];

    /// <summary>The codecs that it reads without extra packages.</summary>
    public IReadOnlyList<CompressionType> Codecs { get; init; } = Enum.GetValues<CompressionType>();

    /// <summary>True if it delivers transaction markers and aborted records.</summary>
    public bool IgnoresTransactions { get; init; }

    /// <summary>What it may do even while no leader changes.</summary>
    public Anomalies AtAnyTime { get; init; }

    /// <summary>What it may do when a leader or a coordinator moves. Any group member can resume at its committed offsets.</summary>
    public Anomalies AtLeaderChanges { get; init; } = Anomalies.Redelivery;

    /// <summary>The most sends to one partition that may await their results.</summary>
    public int InFlightMax { get; init; } = 30;

    /// <summary>Returns a client, or skips the test if it is not installed.</summary>
    public static MatrixClient Require(string name)
    {
        MatrixClient client = All.Single(client => client.Name == name);
        Skip.IfMissing(client.Missing);
        return client;
    }
}

/// <summary>Departures from exactly-once delivery in order. Losing or skipping an acknowledged record is never allowed.</summary>
[Flags]
internal enum Anomalies
{
    None = 0,
    FailedSend = 1,
    Duplicate = 2,
    Reordering = 4,
    Redelivery = 8,
}
