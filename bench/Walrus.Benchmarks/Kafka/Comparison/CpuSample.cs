using System.Diagnostics;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>A clock and the CPU times of the brokers and the client, or the difference between two such readings.</summary>
internal readonly record struct CpuSample(TimeSpan Elapsed, TimeSpan Brokers, TimeSpan Client)
{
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

    public CpuSample Since(CpuSample earlier) => new(Elapsed - earlier.Elapsed, Brokers - earlier.Brokers, Client - earlier.Client);
}
