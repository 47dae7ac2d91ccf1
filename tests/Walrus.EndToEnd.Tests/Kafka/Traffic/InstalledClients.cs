using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka.Traffic;

/// <summary>Where eng/kafka-clients puts Kafka's clients of other languages, and where the programs are that use them.</summary>
internal static class InstalledClients
{
    /// <summary>The folder that holds kafkajs.</summary>
    public static string NodeModules => RepositoryFile.PathOf("out/kafka-clients/node_modules");

    /// <summary>A Python of its own, with confluent-kafka and librdkafka 1.9.2.</summary>
    public static string OldPython => RepositoryFile.PathOf("out/kafka-clients/librdkafka-1.9.2/bin/python");

    /// <summary>A Python with a current confluent-kafka, its serializers and protoc.</summary>
    public static string Python => RepositoryFile.PathOf("out/kafka-clients/python/bin/python");

    /// <summary>Why kafkajs cannot run; null when it can.</summary>
    public static string? KafkaJsMissing => Directory.Exists(Path.Combine(NodeModules, "kafkajs")) ? null : Missing("kafkajs");

    /// <summary>The words for a client that is not there.</summary>
    public static string Missing(string client) => $"{client} is not installed; eng/kafka-clients installs it";

    /// <summary>The path of one of our programs.</summary>
    public static string ProgramOf(string name) => RepositoryFile.PathOf($"tests/Walrus.EndToEnd.Tests/Kafka/Programs/{name}");
}
