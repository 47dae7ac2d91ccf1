using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Broker;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tests.Fixtures;
using Walrus.Protocol;

namespace Walrus.EntityFrameworkCore.Tests;

/// <summary>One record, key or topic delays no other, and a backlog costs what it holds.</summary>
public sealed class RelayFairnessTests(SqliteDatabases databases) : IClassFixture<SqliteDatabases>
{
    [Theory]
    [InlineData(1, "orders")]
    [InlineData(1, "alerts")]
    [InlineData(2_000, "alerts")]
    public async Task Record_BehindABacklogOfOtherKeys_IsSentInTheFirstRound(int keys, string topic)
    {
        await using Shop shop = await Shop.CreateAsync(databases, new WalrusTopic("orders"), new WalrusTopic("alerts"));
        Instance app = await shop.StartAsync();
        TaskCompletionSource arrived = new();
        app.Faults.BeforeNextDelete(() => arrived.Task);
        string[] backlog = [.. Enumerable.Range(0, 2_000).Select(static number => $"{number}")];

        await app.RunAsync((db, outbox) =>
        {
            Array.ForEach([.. backlog.Index()], one => outbox.Add("orders", $"{one.Index % keys}", one.Item));
            outbox.Add(topic, "urgent", "fire");
            return db.SaveChangesAsync();
        });

        await shop.Cluster.TestKit.WaitForRecordsAsync(topic, static record => record.Key == "urgent", timeout: Wait.Timeout);
        arrived.SetResult();
        (await shop.PublishedAsync()).Where(static value => value != "fire").ShouldBe(backlog, ignoreOrder: keys > 1);
    }

    [Fact]
    public async Task Rows_OfOneKey_AreSentAPageAtATime()
    {
        await using Shop shop = await Shop.CreateAsync(databases);
        Instance app = await shop.StartAsync();
        string[] backlog = [.. Enumerable.Range(0, 1_500).Select(static number => $"{number}")];

        await app.SaveAsync("7", backlog);

        (await shop.PublishedAsync()).ShouldBe(backlog);
        app.Faults.Deletes.ShouldBe(3);
    }

    [Fact]
    public async Task Record_WhileAnotherTopicsPartitionIsOffline_IsPublished()
    {
        await using Shop shop = await Shop.CreateAsync(databases, nodes: 3, new WalrusTopic("orders"));
        Instance app = await shop.StartAsync(Shop.PollOften);
        await app.Admin.CreateTopicAsync("clicks", partitions: 1, new SettingsPatch { ReplicationFactor = new(1) });
        await app.Producer.ProduceAsync("clicks", "7", "before");
        int holder = await shop.Cluster.LeaderOfAsync("clicks");
        shop.Cluster.Kill(holder);
        string[] clicks = [.. Enumerable.Range(0, 2_000).Select(static number => $"{number}")];
        await app.RunAsync((db, outbox) =>
        {
            Array.ForEach(clicks, click => outbox.Add("clicks", click, click));
            return db.SaveChangesAsync();
        });

        await app.SaveAsync("7", "first");
        await app.SaveAsync("7", "second");

        await Wait.UntilAsync(() => shop.QueryAsync(static db => db.Set<OutboxRecord>().AllAsync(row => row.Topic == "clicks")));
        await shop.Cluster.RestartAsync(holder);
        (await shop.PublishedAsync()).ShouldBe(["first", "second"]);
        (await shop.PublishedAsync("clicks")).Distinct().ShouldBe(["before", .. clicks], ignoreOrder: true);
    }

    [Fact]
    public async Task Record_AfterAScheduledOneOfItsKeyThatFails_IsPublished()
    {
        await using Shop shop = await Shop.CreateAsync(databases, new WalrusTopic("orders"));
        Instance app = await shop.StartAsync();

        await app.RunAsync(static (db, outbox) =>
        {
            outbox.Add("orders", Reminder(TimeSpan.FromDays(1)));
            outbox.Add("orders", "7", "now");
            return db.SaveChangesAsync();
        });

        await shop.Log.UntilAsync("schedule");
        await shop.Cluster.TestKit.WaitForRecordsAsync("orders", timeout: Wait.Timeout);
        (await shop.ReadAsync<string>("orders")).ShouldHaveSingleItem().Value.ShouldBe("now");
    }

    [Fact]
    public async Task Add_OfARecordThatIsKnownToBeTooLargeOrTooDistant_ThrowsAndTracksNothing()
    {
        await using Shop shop = await Shop.CreateAsync(databases, new WalrusTopic("orders"));
        Instance app = await shop.StartAsync();
        await app.Admin.CreateScheduleAsync("orders", maxDelay: TimeSpan.FromDays(2));
        await app.RunAsync(static (db, outbox) =>
        {
            outbox.Add("orders", Reminder(TimeSpan.FromDays(1)));
            return db.SaveChangesAsync();
        });
        await shop.UntilPublishedAsync();
        await app.SaveAsync("large", new string('x', 1_200_000));
        await shop.Log.UntilAsync("max.message.bytes");

        await app.RunAsync(static (db, outbox) =>
        {
            Should.Throw<ArgumentException>(() => outbox.Add("orders", Reminder(TimeSpan.FromDays(3)))).Message.ShouldMention("maxDelay");
            Should.Throw<ArgumentException>(() => outbox.Add("news", Reminder(TimeSpan.FromDays(400)))).Message.ShouldMention("366 days");
            Should.Throw<ArgumentException>(() => outbox.Add("orders", "8", new string('x', 1_300_000)))
                .Message.ShouldMention("orders", "max.message.bytes");
            Should.Throw<ArgumentException>(() => outbox.Add("news", "8", new byte[70_000_000]));
            db.ChangeTracker.HasChanges().ShouldBeFalse();
            return Task.CompletedTask;
        });
    }

    [Fact]
    public async Task Backlog_OfLargeRows_IsDownloadedOnce()
    {
        const int Rows = 40;
        const int RowBytes = 900_000;
        await using Shop shop = await Shop.CreateAsync(databases);
        Downloads downloads = new();
        Instance app = await shop.StartAsync(
            configure: walrus => walrus.Services.ConfigureDbContext<ShopContext>(options => options.AddInterceptors(downloads)));

        await app.SaveAsync("7", [.. Enumerable.Repeat(new string('x', RowBytes), Rows)]);

        (await shop.PublishedAsync()).Count.ShouldBe(Rows);
        downloads.Bytes.ShouldBeInRange(Rows * RowBytes, (Rows + 1) * RowBytes);
    }

    private static ProducerRecord<string> Reminder(TimeSpan delay) =>
        new("7", "reminder") { DeliverAt = TimeProvider.System.GetUtcNow() + delay };

    /// <summary>Runs each query once more, and adds up the binary columns of its whole result.</summary>
    private sealed class Downloads : DbCommandInterceptor
    {
        private long _bytes;

        public long Bytes => _bytes;

        public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command,
            CommandEventData eventData,
            InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default)
        {
            if (eventData.CommandSource != CommandSource.LinqQuery)
            {
                return result;
            }

            await using DbDataReader rows = await command.ExecuteReaderAsync(cancellationToken);
            while (await rows.ReadAsync(cancellationToken))
            {
                IEnumerable<byte[]> columns = Enumerable.Range(0, rows.FieldCount).Select(rows.GetValue).OfType<byte[]>();
                Interlocked.Add(ref _bytes, columns.Sum(static column => column.Length));
            }

            return result;
        }
    }
}
