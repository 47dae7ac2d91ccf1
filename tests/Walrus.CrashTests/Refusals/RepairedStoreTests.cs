using System.Text;
using Walrus.Client;
using Walrus.CrashTests.Processes;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.CrashTests.Refusals;

/// <summary>
/// A lone node whose store was damaged goes on from the one that <c>walrus-cli repair</c> makes, as docs/operations.md says.
/// </summary>
public sealed class RepairedStoreTests
{
    private const int Damaged = 17;

    [Fact]
    public async Task Start_StoreThatWasRepaired_ServesWhatWasSavedAndGoesOn()
    {
        using DamagedStore store = await DamagedStore.ConsumedAsync();
        (string path, long position) = store.Find("journal", DamagedStore.Payload(Damaged));
        DamagedStore.FlipBit(path, position);
        NodeSettings repaired = await RepairAsync(store, "--keep", "oldest");

        // Twice: what it remembers of itself is of the new store then.
        for (int start = 0; start < 2; start++)
        {
            await using NodeProcess node = await NodeProcess.StartAsync(repaired);
            await using WalrusClient client = node.Connect();
            for (int number = 0; number < Damaged; number++)
            {
                (await client.FetchAsync(DamagedStore.Topic, 1, number))!.Value.Payload.ToArray()
                    .ShouldBe(Encoding.UTF8.GetBytes(DamagedStore.Payload(number)));
            }

            // The consumer stood behind what was kept, and asks only when there is more again than it has had.
            for (int number = 0; number < DamagedStore.Entries; number++)
            {
                await client.PutAsync(DamagedStore.Topic, $"new {start} {number}");
            }

            for (int number = 0; number < DamagedStore.Entries; number++)
            {
                Encoding.UTF8.GetString((await client.GetAsync(DamagedStore.Topic))!.Value.Span).ShouldBe($"new {start} {number}");
            }

            (await client.StateAsync(DamagedStore.Topic)).Partitions[0].EndOffset
                .ShouldBe(Damaged + 1_000_000_000 + ((start + 1) * DamagedStore.Entries), "no lost offset is used again");
            await node.StopAsync();
        }
    }

    [Fact]
    public async Task Start_StoreRepairedWithTheDefaults_ServesEveryIntactRecordAtItsOffset()
    {
        using DamagedStore store = await DamagedStore.JournaledAsync();
        (string path, long position) = store.Find("journal", DamagedStore.Payload(Damaged));
        DamagedStore.FlipBit(path, position);

        await using NodeProcess node = await NodeProcess.StartAsync(await RepairAsync(store));
        await using WalrusClient client = node.Connect();
        await client.PutAsync(DamagedStore.Topic, "new");

        List<LogEntry> read = await client.ReadAsync(DamagedStore.Topic, ReadFrom.Start).ToListAsync();
        int[] intact = [.. Enumerable.Range(0, DamagedStore.Entries).Where(static number => number != Damaged)];
        read.Select(static entry => entry.Data.Text).ShouldBe([.. intact.Select(DamagedStore.Payload), "new"]);
        read.Select(static entry => (int)entry.Offset).ShouldBe([.. intact, DamagedStore.Entries]);
    }

    /// <summary>Nobody else can tell which topics there were, and the node waited for somebody who does.</summary>
    [Fact]
    public async Task Start_RepairedStoreWithoutAllOfItsMetadata_SaysHowToGetTheEntries()
    {
        using DamagedStore store = await DamagedStore.JournaledAsync();
        (string path, long position) = store.Find("journal", DamagedStore.Topic); // The registration.
        DamagedStore.FlipBit(path, position);
        NodeSettings repaired = await RepairAsync(store);

        string line = await Refusal.OfAsync(repaired);

        line.ShouldMention("no other node");
        line.ShouldContain($"`walrus-cli export __seg.NUMBER FILE --output json --data-dir {repaired.DataDirectory}`");
        await using ChildProcess export = Cli(store, "export", "__seg.3", "--data-dir", repaired.DataDirectory);
        (await export.FinishAsync()).Output.Split('\n').ShouldBe(Enumerable.Range(0, DamagedStore.Entries).Select(DamagedStore.Payload));
    }

    private static async Task<NodeSettings> RepairAsync(DamagedStore store, params string[] options)
    {
        NodeSettings repaired =
            store.Settings with { DataDirectory = Path.Combine(Path.GetDirectoryName(store.Settings.DataDirectory)!, "repaired") };
        await using ChildProcess repair =
            Cli(store, ["repair", store.Settings.DataDirectory, "--to", repaired.DataDirectory, .. options]);
        Finished finished = await repair.FinishAsync();
        finished.ExitCode.ShouldBe(0, finished.Errors);
        return repaired;
    }

    private static ChildProcess Cli(DamagedStore store, params string[] arguments) =>
        ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"), arguments, Path.GetDirectoryName(store.Settings.DataDirectory)!);
}
