using System.Text.Json.Nodes;
using Walrus.Broker.Tests.Outages;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Security;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests;

/// <summary>An incremental Fetch does not name the topics that it reads, but grants still apply to them.</summary>
public sealed class FetchSessionAccessTests
{
    private const string Password = "a long password";

    [Fact]
    public async Task Session_WithADeniedTopicOrAfterARevokedGrant_IsClosed()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { AdminPassword = Password });
        await using WalrusClient admin =
            new(new WalrusClientOptions { Address = broker.Address, Security = new() { User = "admin", Password = Password } });
        GrantDocument grant = new("shop", "read", "topic", Topic);
        ScramCredential stored = ScramCredential.Of(ScramMechanism.Sha256, Password, "salt"u8);
        CredentialDocument credential =
            new("SCRAM-SHA-256", stored.Iterations, [.. stored.Salt], [.. stored.StoredKey], [.. stored.ServerKey]);
        UserPatch user = new("shop") { IsNew = true, Credentials = [credential] };
        await admin.ChangeAccessAsync(new AccessPatch { Users = [user], Grants = [grant] });
        await admin.RegisterAsync(Topic);
        await admin.PutAsync("logs", "secret");
        using KafkaLine line = await LogInAsync(broker.Address, "shop", Password);
        string denied = Partition("'offset':0,'maxBytes':9999", topic: "logs");

        JsonNode added = await FetchAsync($"'session':{await OpenAsync()},'sessionEpoch':1,{denied}");
        JsonNode opened = await FetchAsync($"'sessionEpoch':0,{denied}");
        long session = await OpenAsync();
        await admin.ChangeAccessAsync(new AccessPatch { DropGrants = [grant] });
        await admin.PutAsync(Topic, "secret");
        JsonNode revoked = await FetchAsync($"'session':{session},'sessionEpoch':1,'maxBytes':9999");

        added.Error().ShouldBe(KafkaError.FetchSessionNotFound);
        (opened.Error(), opened.Number("session")).ShouldBe((KafkaError.TopicAuthorizationFailed, 0));
        revoked.Error().ShouldBe(KafkaError.FetchSessionNotFound);
        revoked["topics"]!.AsArray().ShouldBeEmpty();

        Task<JsonNode> FetchAsync(string fields) => CallAsync(line, "Fetch", 11, fields);

        async Task<long> OpenAsync()
        {
            long id = (await FetchAsync($"'sessionEpoch':0,{Fetch(0)}")).Number("session");
            id.ShouldBePositive();
            return id;
        }
    }
}
