using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>Has a release run a frozen store until each node has written a Raft snapshot. It changes nothing that a test reads.</summary>
internal static class RaftSnapshots
{
    public const string Command = "snapshot";

    private const int Topics = 20;

    /// <summary><paramref name="commands"/> must exceed the number after which the release takes a snapshot.</summary>
    public static async Task AddAsync(string program, string archive, string target, int commands)
    {
        (int nodes, Func<NodeSettings, NodeSettings> configure) = SetupOf(Path.GetFileName(archive));
        await using TestCluster cluster = await TestCluster.OpenAsync(
            nodes, folder => StoreArchive.Unpack(archive, folder), settings => configure(settings) with { Program = program });
        await Task.WhenAll(Enumerable.Range(0, Topics).Select(number => ChangeAsync(cluster, $"changing-{number}", commands / Topics)));
        await cluster.KillAsync(cluster.Running);
        for (int node = 1; node <= nodes; node++)
        {
            StoreFiles store = await StoreFiles.InspectAsync(cluster.SettingsOf(node).DataDirectory);
            store.EntriesOfTopics("__raft.snapshot.").ShouldBeGreaterThan(0);
        }

        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        await StoreArchive.PackAsync(cluster.Folder, target);
    }

    private static (int Nodes, Func<NodeSettings, NodeSettings> Configure) SetupOf(string archive) => archive switch
    {
        FeatureData.Archive or LevelFourData.Archive => (1, FeatureData.Settings),
        LevelThreeData.Archive => (1, LevelThreeData.Settings),
        LevelFiveData.Archive => (1, LevelFiveData.Settings),
        ReassignmentData.Archive => (2, StoreWriter.Settings),
        _ => (3, StoreWriter.Settings),
    };

    private static async Task ChangeAsync(TestCluster cluster, string topic, int changes)
    {
        using StoreTalk talk = await StoreTalk.ConnectAsync(cluster);
        await talk.DoAsync($"REGISTER {topic}");
        using RawConnection connection = await RawConnection.ConnectAsync(cluster[1].Client);
        for (int change = 0; change < changes; change++)
        {
            (await connection.AskAsync($$"""CONFIGURE {{topic}} {"segment_entries": {{1_000 + (change % 2)}} }""")).ShouldBe("OK");
        }

        await talk.DoAsync($"DELETE {topic}");
    }
}
