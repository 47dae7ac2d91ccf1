using Walrus.Client;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

/// <summary>An operator lists, retries and discards dead letters.</summary>
public sealed class OpenLetterTests : QueueFixture
{
    [Fact]
    public async Task Letters_WithSimilarReasons_AreCountedTogether()
    {
        await RejectThreeAsync();

        DeadLetterListDocument list = await Client.ListDeadLettersAsync(new(Topic, Group));

        list.Reasons.Select(static reason => (reason.Pattern, reason.Count)).ShouldBe([("no customer #", 2), ("timeout", 1)]);
        (await RunAsync("groups letters jobs workers")).ShouldMention("3 dead letters", "no customer 17", "second", "0:2");
        (await RunAsync("groups describe workers")).ShouldMention("3 dead letters open in 'workers.dead'", "the oldest");
        (await RunAsync("groups describe jobs workers --output json")).ShouldMention("\"count\":3");
    }

    [Theory]
    [InlineData("--letter 0:1", "second")]
    [InlineData("--letter 0:0,0:2", "first third")]
    [InlineData("--reason CUSTOMER", "first third")]
    [InlineData("--exact-reason timeout", "second")]
    [InlineData("--exact-reason time", "")]
    [InlineData("--key b", "second")]
    [InlineData("--key a --reason 17", "first")]
    [InlineData("--since @-1h", "first second third")]
    [InlineData("--before @-1h", "")]
    public async Task Retry_OfASelection_RepublishesAndClosesOnlyThose(string filter, string expected)
    {
        string[] values = expected.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        await RejectThreeAsync();
        await RunAsync($"groups retry jobs workers {filter} --dry-run");
        (await OpenOffsetsAsync()).Length.ShouldBe(3);

        string notes = await NotesAsync($"groups retry jobs workers {filter}");

        notes.ShouldMention(values is [] ? "nothing changed" : $"retrying {values.Length} dead");
        (await NextValuesAsync()).ShouldBe(values);
        (await OpenOffsetsAsync()).Length.ShouldBe(3 - values.Length);
    }

    [Fact]
    public async Task Discard_OfOneLetter_KeepsItClosedAfterARestart()
    {
        await RejectThreeAsync();
        (await FailAsync("groups discard jobs workers")).ShouldMention("--all");

        await RunAsync("groups discard jobs workers --letter 0:1");
        await RestartAsync();

        (await OpenOffsetsAsync()).ShouldBe([0, 2]);
        (await FailAsync("groups retry jobs workers --letter 0:0,0:1")).ShouldMention("0:1 is not open");
        await RunAsync("groups retry jobs workers");
        (await NextValuesAsync()).ShouldBe(["first", "third"]);
        (await Client.ListGroupsAsync(topic: null)).Select(static group => group.Group).ShouldBe([Group]);
    }

    [Fact]
    public async Task Retry_WithAnEditedValue_KeepsTheKey()
    {
        await RejectThreeAsync();
        (await RunAsync("groups letters jobs workers --letter 0:1 --raw")).ShouldBe("second");
        (await FailAsync("groups retry jobs workers --value fixed")).ShouldMention("one --letter");

        await RunAsync("groups retry jobs workers --letter 0:1 --value fixed");

        EntryData record = (await Client.ReplayAsync())[^1];
        (record.Text, record.Key!.Value.Span[0], record.FindHeader("walrus-only-group")).ShouldBe(("fixed", (byte)'b', Group));
        (await OpenOffsetsAsync()).ShouldBe([0, 2]);
    }

    [Fact]
    public async Task Discard_UpToTheEndsOfAList_SparesNewerLetters()
    {
        await RejectThreeAsync();
        DeadLetterListDocument seen = await Client.ListDeadLettersAsync(new(Topic, Group));
        await RejectAsync("d", "fourth", "timeout");

        (await Client.DiscardDeadLettersAsync(new(Topic, Group, new(), seen.Ends))).ShouldBe(3);

        (await OpenOffsetsAsync()).ShouldBe([3]);
    }

    [Fact]
    public async Task Restore_OfABackup_KeepsWhichLettersAreOpen()
    {
        await RejectThreeAsync();
        await RunAsync("groups discard jobs workers --letter 0:1");
        DirectoryInfo backup = Directory.CreateTempSubdirectory("walrus-letters-");
        try
        {
            await WalrusCli.RunAsync("backup", backup.FullName, "--addr", Address);
            await using WalrusBroker target = await WalrusBroker.StartAsync();
            await WalrusCli.RunAsync("restore", backup.FullName, "--addr", target.Address);

            await using WalrusClient restored = Connect(target.Address);
            (await OpenOffsetsAsync(restored)).ShouldBe([0, 2]);
        }
        finally
        {
            backup.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task Delete_OfATopicWithOpenLetters_NeedsAConfirmation()
    {
        await RejectThreeAsync();
        (await FailAsync($"topics delete {Letters}")).ShouldMention("3 dead letters open", "--force");
        await RunAsync("topics configure jobs deletion.protection=true");
        (await FailAsync($"topics delete {Letters} --force")).ShouldMention("protected topic jobs");
        await RunAsync("topics configure jobs deletion.protection=false");
        await RunAsync("groups discard jobs workers --all");

        await RunAsync($"topics delete {Letters}");

        (await Client.TopicsAsync()).ShouldNotContain(static topic => topic.Name == Letters);
    }

    [Fact]
    public async Task DeleteRecords_OfADeadLetterTopic_StopsAtOpenLetters()
    {
        await RejectThreeAsync();
        await RunAsync("groups discard jobs workers --letter 0:0");

        (await FailAsync($"topics delete-records {Letters} --before 2")).ShouldMention("1 dead letter open", "--force");
        await RunAsync($"topics delete-records {Letters} --before 1");

        (await OpenOffsetsAsync()).ShouldBe([1, 2]);
    }

    [Fact]
    public async Task Trim_OfADeadLetterTopic_StopsAtOpenLetters()
    {
        await RunAsync($"topics configure {Letters} segment_entries=2");
        await RejectThreeAsync();
        await Wait.UntilAsync(async () => (await Client.DescribeAsync(Letters)).Partitions[0].Segments.Count > 1);

        (await FailAsync($"topics trim {Letters} 2")).ShouldMention("dead letters open", "--force");
        await RunAsync($"topics trim {Letters} 2 --force");

        (await OpenOffsetsAsync()).ShouldNotContain(0);
    }

    [Fact]
    public async Task Letters_WithLineBreaksInTheirReason_HaveAPatternThatCanBeTyped()
    {
        await RejectAsync("a", "first", "no\r\n  customer 17\n");

        (await Client.ListDeadLettersAsync(new(Topic, Group))).Reasons.ShouldHaveSingleItem().Pattern.ShouldBe("no customer #");
    }

    [Theory]
    [InlineData("groups config workers errors.deadletterqueue.topic.name=other")]
    [InlineData("groups delete workers")]
    [InlineData("groups delete jobs workers")]
    [InlineData("topics delete jobs")]
    public async Task Command_ThatAbandonsOpenLetters_WarnsAndLeavesThemGuarded(string command)
    {
        await RejectThreeAsync();
        await RunAsync($"topics create other {Accepts}=true");

        (await NotesAsync(command)).ShouldMention("3 dead letters open", Letters);

        (await FailAsync($"topics delete {Letters}")).ShouldMention("may be open", "--force");
    }

    [Fact]
    public async Task Describe_OfLettersThatRetentionDeletes_PrintsACommandThatKeepsThem()
    {
        await RunAsync("cluster defaults retention.ms=1h");
        (await Client.DescribeQueueAsync(Topic, Group)).DeadLetters!.IsKept.ShouldBeTrue();
        (await NotesAsync($"topics configure {Letters} retention.ms=1h")).ShouldMention("delete its open letters");

        await RunAsync((await NotesAsync("groups describe workers")).Split('`')[1]);

        (await Client.DescribeQueueAsync(Topic, Group)).DeadLetters!.IsKept.ShouldBeTrue();
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task Discard_OfEverySecondOfManyLetters_StaysWithinTheQueueBudgetAndSurvivesARestart()
    {
        const int Count = 100_000;
        for (int first = 0; first < Count; first += 1_000)
        {
            await Client.AddAsync([.. Enumerable.Range(first, 1_000).Select(static number => $"{number}")]);
        }

        for (int rejected = 0; rejected < Count;)
        {
            IReadOnlyList<Delivery> batch = await Client.ReceiveBatchAsync(Topic, Group, 1_000, TimeSpan.FromHours(1));
            rejected += batch.Count;
            await (batch.Count == 0 ? Task.CompletedTask : Client.RejectAsync(Topic, Group, [.. batch.Select(one => one.Entry.Receipt)]));
        }

        await Client.UntilAsync(static at => at.Lag == 0);
        foreach (int[] offsets in Enumerable.Range(0, Count / 2).Chunk(1_000))
        {
            DeadLetterFilter even = new() { Letters = Array.ConvertAll(offsets, static half => new DeadLetterId(0, 2 * half)) };
            (await Client.DiscardDeadLettersAsync(new(Topic, Group, even))).ShouldBe(offsets.Length);
        }

        await RestartAsync();

        DeadLetterListDocument list = await Client.ListDeadLettersAsync(new(Topic, Group, Limit: 3));
        (list.Total, list.Letters[2].Id.Offset).ShouldBe((Count / 2, 5));
        await Wait.UntilAsync(async () => (await Client.DescribeQueueAsync(Topic, Group)).DeadLetters is { Count: Count / 2 });
        await UntilAsync("walrus_state_used_bytes{kind=\"native_groups\"}", static bytes => bytes is > Count and < 4 * 1024 * 1024);
    }

    private async Task RejectThreeAsync()
    {
        await RejectAsync("a", "first", "no customer 17");
        await RejectAsync("b", "second", "timeout");
        await RejectAsync("a", "third", "no customer 23");
    }
}
