using Walrus.Client;
using Walrus.ObjectStorage;

namespace Walrus.Broker.Tests;

public sealed class SafeOptionsTests
{
    private const string Secret = "planted-secret";

    [Fact]
    public void ToString_OfOptionsWithASecret_OmitsIt()
    {
        WalrusBrokerOptions broker = new() { AdminPassword = Secret, Users = [new("shop", Secret)] };
        object[] options =
        [
            broker,
            broker.Users[0],
            new ClientSecurity { User = "shop", Password = Secret },
            new WalrusClientOptions { Address = $"walrus://shop:{Secret}@node1:8080" },
            new ObjectStoreSettings($"AccountKey={Secret}") { Credentials = Secret, Endpoint = new($"https://a.example/?sig={Secret}") },
        ];

        string.Join(' ', options).ShouldNotContain(Secret);
    }

    [Theory]
    [InlineData("topic", "")]
    [InlineData("cluster", "orders")]
    public async Task Grant_ThatWouldAllowMoreThanItNames_IsRejected(string resource, string name)
    {
        WalrusGrant grant = name == "" ? new("all", resource) : new("all", resource, name);
        WalrusBrokerOptions options = new() { AdminPassword = Secret, Users = [new("shop", Secret) { Grants = [grant] }] };

        (await Should.ThrowAsync<InvalidOperationException>(() => WalrusBroker.StartAsync(options))).Message.ShouldContain("invalid grant");
    }
}
