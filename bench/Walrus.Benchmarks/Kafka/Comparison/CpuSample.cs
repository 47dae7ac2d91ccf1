using System.Diagnostics;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>A clock and the CPU times of the brokers and the client, or the difference between two such readings.</summary>
internal readonly record struct CpuSample(TimeSpan Elapsed, TimeSpan Brokers, TimeSpan Client)
{
    /// <summary>How often the kernel has scheduled a thread of the brokers.</summary>
    public long WakeUps { get; init; }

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

    /// <summary>Returns the wake-ups of each live thread, by the thread's folder in /proc. Empty outside Linux.</summary>
    public static IEnumerable<(string Thread, long Count)> WakeUpsOf(ChildProcess child) => OperatingSystem.IsLinux()
        ? Directory.GetDirectories($"/proc/{child.Id}/task").Select(static thread => (thread, ReadWakeUps(thread)))
        : [];

    public CpuSample Since(CpuSample earlier) =>
        new(Elapsed - earlier.Elapsed, Brokers - earlier.Brokers, Client - earlier.Client) { WakeUps = WakeUps - earlier.WakeUps };

    private static long ReadWakeUps(string thread)
    {
        try
        {
            return long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[2]);
        }
        catch (IOException)
        {
            return 0; // The thread has exited.
        }
    }
}
