using System.Diagnostics;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>A clock and the CPU times of the brokers and the client, or the difference between two such readings.</summary>
internal readonly record struct CpuSample(TimeSpan Elapsed, TimeSpan Brokers, TimeSpan Client)
{
    /// <summary>How often the kernel has scheduled a thread of the brokers.</summary>
    public long WakeUps { get; init; }

    /// <summary>The part of <see cref="Brokers"/> that the JVM's compiler threads used.</summary>
    public TimeSpan Compiling { get; init; }

    public double BrokerCores => Brokers / Elapsed;

    public double ClientCores => Client / Elapsed;

    public static TimeSpan ProcessorTimeOf(ChildProcess child)
    {
        try
        {
            using Process process = Process.GetProcessById(child.Id);
            return process.TotalProcessorTime;
        }
        catch (ArgumentException gone)
        {
            throw new InvalidOperationException($"Process {child.Id} has exited.\n{child.Errors.Text}", gone);
        }
    }

    /// <summary>Samples each live thread, which its folder in /proc identifies. Empty outside Linux.</summary>
    public static IEnumerable<(string Thread, CpuSample Sample)> ThreadsOf(ChildProcess child) => OperatingSystem.IsLinux()
        ? Directory.GetDirectories($"/proc/{child.Id}/task").Select(static thread => (thread, ReadThread(thread)))
        : [];

    public CpuSample Since(CpuSample earlier) => new(Elapsed - earlier.Elapsed, Brokers - earlier.Brokers, Client - earlier.Client)
    {
        WakeUps = WakeUps - earlier.WakeUps,
        Compiling = Compiling - earlier.Compiling,
    };

    private static CpuSample ReadThread(string thread)
    {
        try
        {
            long[] fields = [.. File.ReadAllText($"{thread}/schedstat").Split(' ').Select(long.Parse)];
            bool isCompiler = File.ReadAllText($"{thread}/comm").Contains("Compiler", StringComparison.Ordinal);
            return new() { WakeUps = fields[2], Compiling = TimeSpan.FromTicks(isCompiler ? fields[0] / TimeSpan.NanosecondsPerTick : 0) };
        }
        catch (IOException)
        {
            return default; // The thread has exited.
        }
    }
}
