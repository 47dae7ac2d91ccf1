using System.Text;
using System.Text.Json.Nodes;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>A client's side of the classic group protocol. As the group's leader, it assigns the topics round-robin.</summary>
internal sealed class KafkaMember(KafkaClient client, string group, TimeSpan session, IReadOnlyList<string> topics)
{
    private string _id = "";
    private long _generation;

    /// <summary>The assigned topics; null when the member has to join.</summary>
    public string[]? Assignment { get; private set; }

    /// <summary>One attempt at JoinGroup and SyncGroup.</summary>
    public async Task JoinAsync()
    {
        JsonObject? joined = await SendAsync(ApiKey.JoinGroup, 5, new JsonObject
        {
            ["sessionTimeout"] = (int)session.TotalMilliseconds,
            ["rebalanceTimeout"] = 60_000,
            ["kind"] = "consumer",
            ["protocols"] = new JsonArray(new JsonObject { ["name"] = "roundrobin" }),
        });
        _id = joined.Error() == KafkaError.MemberIdRequired ? joined!.Text("member") : _id;
        if (joined is null || joined.Error() != KafkaError.None)
        {
            return;
        }

        _generation = joined.Number("generation");
        JsonNode[] members = [.. joined.Items("members")];
        JsonArray assignments = new([.. members.Select((member, index) => new JsonObject
        {
            ["member"] = member.Text("member"),
            ["assignment"] = new JsonObject { ["text"] = string.Join(',', topics.Where((_, topic) => topic % members.Length == index)) },
        })]);
        JsonObject? synced = await SendAsync(ApiKey.SyncGroup, 3, new() { ["generation"] = _generation, ["assignments"] = assignments });
        if (synced.Error() == KafkaError.None)
        {
            string assigned = Encoding.UTF8.GetString(Convert.FromHexString(synced!.Text("assignment")));
            Assignment = assigned.Split(',', StringSplitOptions.RemoveEmptyEntries);
        }
    }

    public async Task<KafkaError> HeartbeatAsync() =>
        (await SendAsync(ApiKey.Heartbeat, 3, new() { ["generation"] = _generation })).Error();

    /// <summary>Commits an offset. The metadata identifies the commit for the oracle.</summary>
    public Task CommitAsync(string topic, long offset, string metadata) => SendAsync(ApiKey.OffsetCommit, 8, new JsonObject
    {
        ["generation"] = _generation,
        ["topics"] = KafkaMessages.Topics(topic, new JsonObject { ["offset"] = offset, ["metadata"] = metadata }),
    });

    public async Task LeaveAsync()
    {
        _id = (await SendAsync(ApiKey.LeaveGroup, 1, [])).Error() == KafkaError.None ? "" : _id;
        Assignment = null;
    }

    private async Task<JsonObject?> SendAsync(ApiKey api, short version, JsonObject fields)
    {
        (fields["group"], fields["member"]) = (group, _id);
        JsonObject? response = await client.SendToCoordinatorAsync(new KafkaRequest(api, version, fields));
        if (response.Error() is KafkaError.UnknownMemberId or KafkaError.IllegalGeneration or KafkaError.RebalanceInProgress)
        {
            Assignment = null;
            _id = response.Error() == KafkaError.UnknownMemberId ? "" : _id;
        }

        return response;
    }
}
