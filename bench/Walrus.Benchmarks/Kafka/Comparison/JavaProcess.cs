using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>Starts JVMs with Apache Kafka's jars and the benchmark's directory on the class path.</summary>
internal static class JavaProcess
{
    public static string ClassPath(ComparisonOptions options) =>
        $"{Path.Combine(options.KafkaLibs!, "*")}{Path.PathSeparator}{options.Directory}";

    /// <summary>A killed JVM would leave its performance counter file behind, so the file is disabled.</summary>
    public static ChildProcess Start(ComparisonOptions options, IEnumerable<string> arguments) => ChildProcess.Start(
        "java",
        ["-XX:-UsePerfData", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", ClassPath(options), .. arguments],
        options.Directory);
}
