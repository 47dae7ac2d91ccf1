using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Releases;

// eng/release-stores runs this: has a walrus write stores and answer what later builds are asked, and keeps both.
if (args is not [var program, var folder])
{
    await Console.Error.WriteLineAsync("usage: Walrus.EndToEnd.Tests WALRUS FOLDER");
    return 2;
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

return 0;
