using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Broker.Tests;

public sealed class GroupListTests
{
    [Fact]
    public async Task ListGroups_WhileTopicsAreDeleted_ListsTheGroupsOfTheOthers()
    {
        string[] deleted = [.. Enumerable.Range(0, 40).Select(number => $"deleted-{number}")];
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient reader = new(new WalrusClientOptions { Address = broker.Address });
        await using WalrusClient admin = new(new WalrusClientOptions { Address = broker.Address });
        await Task.WhenAll(deleted.Append("kept").Select(topic => admin.CreateTopicAsync(topic)));
        await admin.SeekGroupAsync("kept", "billing", SeekPlace.End);

        Task deleting = Task.WhenAll(deleted.Select(topic => admin.DeleteAsync(topic)));
        do
        {
            (await reader.ListGroupsAsync()).ShouldHaveSingleItem().Group.ShouldBe("billing");
        }
        while (!deleting.IsCompleted);

        await deleting;
    }
}
