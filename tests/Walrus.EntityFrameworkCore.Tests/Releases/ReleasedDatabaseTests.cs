using Microsoft.EntityFrameworkCore;
using Walrus.Broker;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tests.Fixtures;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.EntityFrameworkCore.Tests.Releases;

/// <summary>Opens the SQLite databases that <c>Writer/Program.cs</c> has written with each release.</summary>
public sealed class ReleasedDatabaseTests
{
    public static TheoryData<string> Files => [.. Directory.GetFiles(Folder, "*.db").Select(static path => Path.GetFileName(path))];

    private static string Folder => RepositoryFile.PathOf("tests/Walrus.EntityFrameworkCore.Tests/Releases/Databases");

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Outbox_OfARelease_PublishesItsPendingRowsInOrder(string file)
    {
        using CopiedDatabase database = new(file);
        await using Shop shop = await Shop.CreateAsync(database);

        await shop.StartAsync(Shop.PollOften);

        (await shop.PublishedAsync("invoices")).ShouldBe(["first", "second"]);
        (await shop.PublishedAsync("receipts")).ShouldBe(["without a key"]);
        TopicRecord<string> first = (await shop.ReadAsync<string>("invoices"))[0];
        (first.Key, first.Headers["shop"]).ShouldBe(("7", "Tromsø"));
    }

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Inbox_OfARelease_SkipsTheRecordsThatItHasHandled(string file)
    {
        using CopiedDatabase database = new(file);
        await using Shop shop = await Shop.CreateAsync(database, new WalrusTopic("orders"));
        int ids = await shop.QueryAsync(static db =>
            db.Set<InboxRecord>().ExecuteUpdateAsync(static set => set.SetProperty(static id => id.ExpiresAt, long.MaxValue)));
        ids.ShouldBe(2, "these IDs would have expired by now");
        Instance app = await shop.StartHandlingAsync(outbox: Shop.PollOften);

        await app.Producer.ProduceBatchAsync(
            "orders",
            [
                new ProducerRecord<string>("7", "herrings") { Headers = { [OutboxRecord.IdHeader] = "first" } },
                new ProducerRecord<string>("7", "clams") { Headers = { ["walrus-scheduled-from"] = "1/0/17" } },
                new ProducerRecord<string>("7", "shrimps") { Headers = { [OutboxRecord.IdHeader] = "new" } },
            ]);

        (await shop.NotesAsync()).ShouldBe(["herrings", "clams", "shrimps"], ignoreOrder: true);
    }

    private sealed class CopiedDatabase(string file) : IDatabases, IDisposable
    {
        private readonly TempDirectory _directory = new();

        public Action<DbContextOptionsBuilder> Next()
        {
            string copy = _directory.File(file);
            File.Copy(Path.Combine(Folder, file), copy);
            return options => options.UseSqlite($"Data Source={copy}");
        }

        public void Dispose() => _directory.Dispose();
    }
}
