using System.Globalization;
using Walrus.Broker.Tests;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Releases;
using Walrus.EndToEnd.Tests.Workers;
using Walrus.Testing.Processes;
using Xunit.Runner.InProc.SystemConsole;

if (args is [ShopWorker.Command, var servers, var order])
{
    await ShopWorker.RunAsync(servers, ordersByKey: order != ShopWorker.Unordered);
    return 0;
}

if (args is [RaftSnapshots.Command, var release, var frozen, var withSnapshot, var commands])
{
    await RaftSnapshots.AddAsync(release, frozen, withSnapshot, int.Parse(commands, CultureInfo.InvariantCulture));
    return 0;
}

// eng/release-stores runs this: has a walrus write stores and answer what later builds are asked, and keeps both.
if (args is not ["freeze", var program, var folder, var backupArchive])
{
    return await ConsoleRunner.Run(args);
}

Directory.CreateDirectory(folder);
foreach ((string name, int nodes) in ReleasedStoreTests.Clusters)
{
    string archive = Path.Combine(folder, $"{name}.tar.gz");
    string questions;
    await using (TestCluster cluster =
        await TestCluster.StartAsync(nodes, settings => StoreWriter.Settings(settings) with { Program = program }))
    {
        questions = await StoreWriter.WriteAsync(cluster);
        await StoreArchive.PackAsync(cluster.Folder, archive);
    }

    await using TestCluster copy = await ReleasedStoreTests.OpenAsync(archive, nodes, program);
    using StoreTalk talk = await StoreTalk.ConnectAsync(copy);
    string answered = await ReleasedStoreTests.PlayAsync(talk, questions);
    await File.WriteAllTextAsync(Path.ChangeExtension(Path.ChangeExtension(archive, null), ".txt"), answered);
    Console.WriteLine($"{archive}: {new FileInfo(archive).Length} bytes");
}

await using (TestCluster cluster = await TestCluster.StartAsync(1, settings => FeatureData.Settings(settings) with { Program = program }))
{
    await FeatureData.WriteAsync(cluster);
    await BackUpAsync(cluster);
    await cluster.KillAsync(1);
    await StoreArchive.PackAsync(cluster.Folder, Path.Combine(folder, FeatureData.Archive));
}

await using (TestCluster cluster =
    await TestCluster.StartAsync(1, settings => LevelThreeData.Settings(settings) with { Program = program }))
{
    await LevelThreeData.WriteAsync(cluster, $"{program}-cli");
    await BackUpAsync(cluster);
    await cluster.KillAsync(1);
    await StoreArchive.PackAsync(cluster.Folder, Path.Combine(folder, LevelThreeData.Archive));
}

await using (TestCluster cluster = await TestCluster.StartAsync(1, settings => FeatureData.Settings(settings) with { Program = program }))
{
    await LevelFourData.WriteAsync(cluster, $"{program}-cli");
    await BackUpAsync(cluster);
    await cluster.KillAsync(1);
    await StoreArchive.PackAsync(cluster.Folder, Path.Combine(folder, LevelFourData.Archive));
}

await using (TestCluster cluster = await TestCluster.StartAsync(1, settings => LevelFiveData.Settings(settings) with { Program = program }))
{
    await LevelFiveData.WriteAsync(cluster);
    await BackUpAsync(cluster);
    await cluster.KillAsync(1);
    await StoreArchive.PackAsync(cluster.Folder, Path.Combine(folder, LevelFiveData.Archive));
}

await using (TestCluster cluster = await TestCluster.StartAsync(3, settings => StoreWriter.Settings(settings) with { Program = program }))
{
    await ReassignmentData.WriteAsync(cluster);
    await cluster.KillAsync(cluster.Running);
    await StoreArchive.PackAsync(cluster.Folder, Path.Combine(folder, ReassignmentData.Archive));
}

await using (TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Program = program }))
{
    await using WalrusClient client = cluster[1].Connect();
    await BackedUpOrders.FillAsync(client);
    await BackedUpOrders.MoveConsumersAsync(client, cluster.ClientAddress(1));
    await StoreArchive.PackAsync(await BackUpAsync(cluster), backupArchive);
}

return 0;

async Task<string> BackUpAsync(TestCluster cluster)
{
    string target = Path.Combine(cluster.Folder, FeatureData.Backup);
    await using ChildProcess cli = ChildProcess.Start(
        $"{program}-cli", ["backup", target, "--addr", cluster.ClientAddress(1), "--timeout", "1m"], cluster.Folder);
    (await cli.WaitForExitAsync()).ShouldBe(0, cli.Errors.Text);
    return target;
}
