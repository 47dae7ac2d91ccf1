using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Broker;
using Walrus.Client;
using Walrus.Durable.Forwarding;
using Walrus.Durable.Kafka;
using Walrus.Durable.Outbox;
using Walrus.Protocol;

namespace Walrus.Durable.Tests;

public sealed class KafkaTargetTests
{
    [Fact]
    public async Task Recovery_AsAUserWithTopicGrantsOnly_ReadsThePartitionAndLeavesTheCallersConfigUnchanged()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = broker.Address }).Build();
        ScramCredentialInfo scram = new() { Mechanism = ScramMechanism.ScramSha256, Iterations = 4096 };
        await admin.AlterUserScramCredentialsAsync(
            [new UserScramCredentialUpsertion { User = "shop", Password = "password"u8.ToArray(), ScramCredentialInfo = scram }]);
        await client.ChangeAccessAsync(
            new AccessPatch { Grants = [new("shop", "read", "topic", "logs"), new("shop", "write", "topic", "logs")] });
        await client.PutAsync("logs", new EntryData("sent before the crash"));
        ClientConfig config = new()
        {
            BootstrapServers = broker.Address,
            SecurityProtocol = SecurityProtocol.SaslPlaintext,
            SaslMechanism = SaslMechanism.ScramSha256,
            SaslUsername = "shop",
            SaslPassword = "password",
        };
        KeyValuePair<string, string>[] before = [.. config];
        await using KafkaTarget target =
            new(config, Guid.Empty, KafkaTimeouts.Default with { LateMax = TimeSpan.Zero }, TimeProvider.System);

        (await AnswerAsync(() => target.FindRouteAsync(new TopicName("logs"), CancellationToken.None))).Partitions.ShouldBe(1);
        LaneState recovered = await AnswerAsync(
            () => target.BeginAsync(new(new TopicName("logs"), 0), new LaneState(0, 0), 0, needsRescan: true, CancellationToken.None));

        recovered.From.ShouldBe(1);
        config.ToArray().ShouldBe(before);
    }

    /// <summary>Repeats a call that exceeded the target's fixed timeout, as the forwarder does.</summary>
    private static async Task<T> AnswerAsync<T>(Func<Task<T>> call)
    {
        using CancellationTokenSource timeout = new(Wait.Timeout);
        while (true)
        {
            try
            {
                return await call();
            }
            catch (TargetException failure) when (!timeout.IsCancellationRequested
                && failure.InnerException is KafkaException { Error.Code: ErrorCode.Local_TimedOut or ErrorCode.Local_Transport })
            {
                // The machine has stalled.
            }
        }
    }
}
