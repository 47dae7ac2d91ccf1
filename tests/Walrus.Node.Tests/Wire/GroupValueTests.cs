using System.Text;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Wire;

/// <summary>
/// What consumers get over real sockets while others seek, give entries back and vanish with answers that they have not read: each entry
/// has its own bytes.
/// </summary>
public sealed class GroupValueTests
{
    private const int Entries = 400;
    private const int Consumers = 4;
    private const int Turns = 60;

    [Fact]
    public async Task TakeAndReceive_BesideSeeksAndLostConnections_GiveEachEntryAsItWasPut()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using (RawConnection producer = await node.ConnectAsync())
        {
            (await producer.AskAllAsync([.. Enumerable.Range(0, Entries).Select(offset => $"PUT logs {Payload(offset)}")]))
                .ShouldAllBe(answer => answer == "OK");
        }

        int[] seen =
            await Task.WhenAll(Enumerable.Range(1, Consumers).Select(seed => Task.Run(() => ConsumeAsync(node, new Random(seed)))));
        seen.ShouldAllBe(entries => entries > Turns);
    }

    private static async Task<int> ConsumeAsync(NodeFixture node, Random random)
    {
        int seen = 0;
        RawConnection connection = await node.ConnectAsync();
        for (int turn = 0; turn < Turns; turn++)
        {
            string read = random.Next(2) == 0 ? $"TAKE logs g {random.Next(1, 200)}" : $"RECEIVE logs g 10 {random.Next(1, 200)}";
            if (random.Next(8) == 0)
            {
                await connection.SendAsync(read, read, read);
                connection.Dispose();
                connection = await node.ConnectAsync();
                continue;
            }

            // Answers that wait behind others are still whole when their turn comes.
            await connection.SendAsync($"SEEK logs g {random.Next(Entries)}", read, read, read);
            (await connection.ReceiveAsync()).ShouldBe("OK");
            for (int answer = 0; answer < 3; answer++)
            {
                seen += Check((await connection.ReceiveBytesAsync())!);
            }
        }

        connection.Dispose();
        return seen;
    }

    private static int Check(byte[] answer)
    {
        if (answer.AsSpan().SequenceEqual("EMPTY"u8))
        {
            return 0;
        }

        answer.AsSpan().StartsWith("OK "u8).ShouldBeTrue(Encoding.UTF8.GetString(answer));
        IReadOnlyList<DeliveredEntry> entries = DeliveredEntries.TryParse(answer.AsMemory(3)).ShouldNotBeNull();
        foreach (DeliveredEntry entry in entries)
        {
            Encoding.ASCII.GetString(entry.Payload.Span).ShouldBe(Payload(entry.Offset));
        }

        return entries.Count;
    }

    /// <summary>From some bytes to some thousand, all of them the offset's own.</summary>
    private static string Payload(long offset) => string.Concat(Enumerable.Repeat($"{offset},", 1 + (int)(offset * 37 % 700)));
}
