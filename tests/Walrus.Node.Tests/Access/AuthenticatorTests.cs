using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Security;
using Walrus.Testing;

namespace Walrus.Node.Tests.Access;

/// <summary>Logins without a network, while the clock stands still.</summary>
public sealed class AuthenticatorTests
{
    private const string Name = "shop";
    private const string Password = "right";
    private const int Guesses = 1000;

    private readonly ManualTime _time = new();
    private readonly Authenticator _desk;

    public AuthenticatorTests()
    {
        User user = new(Name) { Credentials = [ScramCredential.Of(ScramMechanism.Sha256, Password, "0123456789abcdef"u8)] };
        AccessTable table = AccessTable.Empty with { Users = AccessTable.Empty.Users.Add(Name, user) };
        ClusterMetadata metadata = ClusterMetadata.Empty with { Access = table };
        _desk = new Authenticator(() => metadata, tokens: null, new AuditLog(NullLoggerFactory.Instance), _time);
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task WrongPasswords_AThousand_WaitForTheirAnswer_AndNobodyWaitsForThem()
    {
        Task<LoginState>[] guesses =
            [.. Enumerable.Range(0, Guesses).Select(guess => LogInAsync(guess % 2 == 0 ? Name : "nobody", "wrong"))];
        (await LogInAsync(Name, Password)).ShouldBe(LoginState.Done);
        guesses.ShouldAllBe(guess => !guess.IsCompleted);
        _time.Advance(Authenticator.LoginPause);
        (await Task.WhenAll(guesses)).ShouldAllBe(end => end == LoginState.Failed);
    }

    [Fact]
    public void Scram_WithAStoredEmptyPassword_Fails()
    {
        User user = new(Name) { Credentials = [ScramCredential.Of(ScramMechanism.Sha256, "", "0123456789abcdef"u8)] };
        ClusterMetadata metadata =
            ClusterMetadata.Empty with { Access = AccessTable.Empty with { Users = AccessTable.Empty.Users.Add(Name, user) } };
        Authenticator authenticator = new(() => metadata, tokens: null, new AuditLog(NullLoggerFactory.Instance), _time);
        ScramServer server = authenticator.Begin("SCRAM-SHA-256")!.Scram!;
        ScramClient client = new(ScramMechanism.Sha256, Name, "", "nonce");

        LoginStep challenge = server.Next(client.First);

        server.Next(client.Prove(challenge.Token)!).State.ShouldBe(LoginState.Failed);
    }

    private async Task<LoginState> LogInAsync(string user, string password)
    {
        ClientSession session = new("10.0.0.1", isSecure: false);
        string mechanism = ScramMechanism.Sha256.NameOf();
        ScramClient client = new(ScramMechanism.Sha256, user, password, "nonce");
        session.Login = _desk.Begin(mechanism);
        LoginStep asked = await _desk.NextAsync(session, client.First);
        return (await _desk.NextAsync(session, client.Prove(asked.Token))).State;
    }
}
