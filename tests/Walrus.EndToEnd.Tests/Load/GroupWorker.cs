using System.Text;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Histories;

namespace Walrus.EndToEnd.Tests.Load;

/// <summary>
/// Receives entries for a group and acknowledges each, through one node after another when a connection fails. All that it is told goes
/// into the history.
/// </summary>
internal sealed class GroupWorker(
    TestCluster cluster, HistoryRecorder history, (string Topic, string Group) source, int first, DeliveryLedger ledger)
{
    /// <summary>How long an entry is a worker's: what a test waits for those of one that has vanished.</summary>
    public static TimeSpan Visibility { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Entries that a worker asks for at once.</summary>
    public const int BatchEntries = 8;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>The one node that it asks; all in turn when it is null.</summary>
    public int? Node { get; init; }

    /// <summary>Works until it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        for (int turn = first; !stop.IsCancellationRequested; turn++)
        {
            await using WalrusClient client = new(new WalrusClientOptions
            {
                Address = cluster.ClientAddress(Node ?? (turn % 3) + 1),
                RequestTimeout = ClusterSizes.RequestTimeout,
            });
            try
            {
                while (!stop.IsCancellationRequested)
                {
                    await WorkAsync(client);
                }
            }
            catch (WalrusException)
            {
                await Task.Delay(Pause, CancellationToken.None);
            }
        }
    }

    private async Task WorkAsync(WalrusClient client)
    {
        foreach (Delivery delivery in await ReceiveAsync(cluster, client, history, source, $"worker-{first}", Wait))
        {
            ledger.Settling(delivery);
            Invocation asked = history.Settle($"worker-{first}", source.Group, Entry(delivery), isAcknowledgement: true);
            if (await delivery.AckAsync())
            {
                asked.Settled();
                ledger.Acknowledged(delivery);
            }
            else
            {
                asked.NotDone();
            }
        }
    }

    /// <summary>
    /// Asks once for the group's next entries, and writes down what is answered. A question without an answer may have taken some.
    /// </summary>
    public static async Task<IReadOnlyList<Delivery>> ReceiveAsync(
        TestCluster cluster, WalrusClient client, HistoryRecorder history, (string Topic, string Group) source, string name, TimeSpan wait)
    {
        int changes = cluster.Changes;
        Invocation asked = history.Receive(name, source.Group, BatchEntries, Visibility);
        try
        {
            IReadOnlyList<Delivery> batch = await client.ReceiveBatchAsync(source.Topic, source.Group, BatchEntries, Visibility, wait);
            asked.Received([.. batch.Select(Entry)], mayBeRepeated: cluster.Changes != changes);
            return batch;
        }
        catch (ServerErrorException failure) when (!Outcomes.IsUnknown(failure))
        {
            asked.NotDone();
            throw;
        }
    }

    private static GivenEntry Entry(Delivery delivery) =>
        new(delivery.Partition, delivery.Offset, delivery.Count, SequenceLedger.Short(Encoding.UTF8.GetString(delivery.Payload.Span)));
}
