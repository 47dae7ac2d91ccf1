using Walrus.Testing.Assertions;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka.Traffic;

/// <summary>
/// An idempotent producer that writes to each partition of a topic at a steady rate, and a group that reads them, by one client library.
/// The topic must be there and empty. Tests and benchmarks share it.
/// </summary>
internal abstract class KafkaTraffic : IAsyncDisposable
{
    /// <summary>Partitions of the topic: one for each node to lead.</summary>
    public const int Partitions = 3;

    /// <summary>Members of the group.</summary>
    public const int Members = 2;

    /// <summary>Time between two entries of a partition.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(20);

    /// <summary>The client library.</summary>
    public abstract string Name { get; }

    /// <summary>What the clients have reported.</summary>
    public TrafficLedger Ledger { get; } = new();

    /// <summary>What the library has logged.</summary>
    public abstract string Log { get; }

    /// <summary>
    /// Waits until the group has shared out the partitions and has read <paramref name="entries"/> more of each, or something went wrong.
    /// </summary>
    public Task FlowAsync(int entries)
    {
        long wanted = Ledger.ReadOfEach + entries;
        return UntilAsync(() => Ledger.IsSharedOut && Ledger.ReadOfEach >= wanted, "the group reads on");
    }

    /// <summary>Ends the producer, and waits until the group has read all that was acknowledged, or something went wrong.</summary>
    public async Task FinishAsync()
    {
        await StopProducingAsync().WaitAsync(Wait.Timeout);
        await UntilAsync(() => Ledger.IsAllRead, "the group has read all that was acknowledged");
    }

    /// <inheritdoc/>
    public abstract ValueTask DisposeAsync();

    /// <summary>Completes when nothing more is sent, and everything that was sent is reported.</summary>
    protected abstract Task StopProducingAsync();

    private async Task UntilAsync(Func<bool> isSo, string what)
    {
        using PeriodicTimer looks = new(Look);
        long began = TimeProvider.System.GetTimestamp();
        while (!isSo() && Ledger.Faults.Count == 0)
        {
            if (TimeProvider.System.GetElapsedTime(began) > Wait.Timeout)
            {
                throw new TimeoutException($"{Name}: it did not come to be that {what}. {Ledger.Figures}\n{Log}");
            }

            await looks.WaitForNextTickAsync();
        }
    }
}
