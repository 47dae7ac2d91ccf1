using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Protocol;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>
/// Writes and checks what came with format level 5: retained journal files, a discarded dead letter, and a user who is limited to tokens.
/// </summary>
internal static class LevelFiveData
{
    public const string Archive = "level-5.tar.gz";

    private const string Bulk = "bulk";
    private const string Jobs = "jobs";
    private const string Workers = "workers";
    private const string User = "reports";
    private const int BulkRecords = 150;
    private const int JournalFiles = 2;

    /// <summary>With a flush interval, a journal file is retained however slowly it was written.</summary>
    public static NodeSettings Settings(NodeSettings settings) =>
        settings with { JournalFileBytes = 1024 * 1024, JournalFiles = JournalFiles, Fsync = "200ms" };

    public static async Task WriteAsync(TestCluster cluster)
    {
        await using WalrusClient client = cluster[1].Connect();
        await client.CreateTopicAsync(Bulk);
        for (int number = 0; number < BulkRecords; number++)
        {
            await client.PutAsync(Bulk, BulkValue(number));
        }

        await Wait.UntilAsync(() => CountJournalFiles(cluster) > JournalFiles + 1);
        await WriteLettersAsync(client);
        await client.ChangeAccessAsync(new AccessPatch { Users = [new UserPatch(User) { LoginBy = "token" }] });
    }

    public static async Task CheckStoreAsync(TestCluster cluster)
    {
        CountJournalFiles(cluster).ShouldBeGreaterThan(JournalFiles + 1, "the store has retained journal files");
        await CheckBackupAsync(cluster);
    }

    public static async Task CheckBackupAsync(TestCluster cluster)
    {
        await using WalrusConnection walrus = new(cluster.ClientAddress(1));
        List<string> values = await walrus.Reader.ReadAsync<string>(Bulk).Select(static record => record.Value).ToListAsync();
        values.SequenceEqual(Enumerable.Range(0, BulkRecords).Select(BulkValue), StringComparer.Ordinal).ShouldBeTrue();

        DeadLetterListDocument open = await walrus.Admin.ListDeadLettersAsync(new(Jobs, Workers));
        open.Letters.Select(static letter => letter.Reason).ShouldBe(["first", "third"], ignoreOrder: true);

        UserDocument user = (await walrus.Admin.AccessAsync()).Users.ShouldHaveSingleItem();
        (user.Name, user.LoginBy).ShouldBe((User, "token"));
    }

    private static string BulkValue(int number) => $"{number} {new string((char)('a' + (number % 26)), 40_000)}";

    private static int CountJournalFiles(TestCluster cluster) =>
        Directory.GetFiles(Path.Combine(cluster.SettingsOf(1).DataDirectory, "journal")).Length;

    private static async Task WriteLettersAsync(WalrusClient client)
    {
        await client.CreateQueueAsync(Jobs, Workers);
        foreach (string reason in (string[])["first", "second", "third"])
        {
            await client.PutAsync(Jobs, reason);
            Delivery delivery = (await client.ReceiveBatchAsync(Jobs, Workers, 1)).ShouldHaveSingleItem();
            (await delivery.RejectAsync(reason, CancellationToken.None)).ShouldBeTrue();
        }

        await Wait.UntilAsync(async () => (await client.ListDeadLettersAsync(new(Jobs, Workers))).Total == 3);
        DeadLetterListDocument open = await client.ListDeadLettersAsync(new(Jobs, Workers));
        DeadLetterDocument second = open.Letters.Single(static letter => letter.Reason == "second");
        (await client.DiscardDeadLettersAsync(new(Jobs, Workers, new() { Letters = [second.Id] }))).ShouldBe(1);
    }
}
