using System.Security.Cryptography;
using System.Text;

namespace Walrus.Security.Tests;

public sealed class LoginTests
{
    private static readonly byte[] Secret = [1, 2, 3];

    [Fact]
    public void Scram_TheExampleOfRfc7677_ComesOutExactly()
    {
        ScramCredential pencil =
            ScramCredential.Of(ScramMechanism.Sha256, "pencil", Convert.FromBase64String("W22ZaJ0SNY7soEsUEjb6gQ=="), 4096);
        ScramServer server =
            new(ScramMechanism.Sha256, (user, _) => user == "user" ? pencil : null, "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0", Secret);
        ScramClient client = new(ScramMechanism.Sha256, "user", "pencil", "rOprNGfwEbeRWgbNEkqO");
        Text(client.First).ShouldBe("n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
        LoginStep first = server.Next(client.First);
        Text(first.Token).ShouldBe("r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096");
        byte[] proof = client.Prove(first.Token)!;
        Text(proof).ShouldBe("c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
        LoginStep last = server.Next(proof);
        (last.State, last.User).ShouldBe((LoginState.Done, "user"));
        Text(last.Token).ShouldBe("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
        client.Trusts(last.Token).ShouldBeTrue();
        client.Trusts("v=AAAA"u8).ShouldBeFalse();
    }

    [Theory]
    [InlineData(ScramMechanism.Sha256, "anna", "secret")]
    [InlineData(ScramMechanism.Sha512, "a=b,c", "пароль, с запятой")]
    public void Scram_RightAndWrongPasswords_AreToldApart(ScramMechanism mechanism, string user, string password)
    {
        ScramCredential stored = ScramCredential.Of(mechanism, password, "some salt"u8, 4096);
        stored.IsValid.ShouldBeTrue();
        LogIn(mechanism, stored, user, password).State.ShouldBe(LoginState.Done);
        LogIn(mechanism, stored, user, password + "!").State.ShouldBe(LoginState.Failed);
        LogIn(mechanism, null, user, password).State.ShouldBe(LoginState.Failed);
    }

    /// <summary>As librdkafka 2.0 does it, which Debian's kcat has.</summary>
    [Fact]
    public void Scram_AClientThatRepeatsItsNonce_IsLetIn()
    {
        byte[] salt = Encoding.ASCII.GetBytes("some salt");
        ScramCredential stored = ScramCredential.Of(ScramMechanism.Sha256, "secret", salt, 4096);
        ScramServer server = new(ScramMechanism.Sha256, (_, _) => stored, "server", Secret);
        string answer = Text(server.Next("n,,n=anna,r=client"u8).Token);
        const string Last = "c=biws,r=clientclientserver";
        byte[] key = HMACSHA256.HashData(Rfc2898DeriveBytes.Pbkdf2("secret", salt, 4096, HashAlgorithmName.SHA256, 32), "Client Key"u8);
        byte[] signature = HMACSHA256.HashData(SHA256.HashData(key), Encoding.ASCII.GetBytes($"n=anna,r=client,{answer},{Last}"));
        string proof = Convert.ToBase64String([.. key.Zip(signature, static (left, right) => (byte)(left ^ right))]);
        server.Next(Encoding.ASCII.GetBytes($"{Last},p={proof}")).State.ShouldBe(LoginState.Done);
    }

    [Fact]
    public void Scram_AnUnknownName_IsAnsweredLikeOthers_AndTheSameEachTime()
    {
        string[] answers =
        [
            .. Enumerable.Range(0, 2).Select(_ =>
                Text(new ScramServer(ScramMechanism.Sha512, static (_, _) => null, "nonce", Secret).Next("n,,n=nemo,r=abc"u8).Token)),
        ];
        answers[0].ShouldStartWith("r=abcnonce,s=");
        answers[1].ShouldBe(answers[0]);
    }

    [Fact]
    public void Scram_RandomBytes_FailAndDoNotThrow()
    {
        Random random = new(7);
        ScramCredential stored = ScramCredential.Of(ScramMechanism.Sha256, "x", "salt"u8, 4096);
        string[] pieces = ["n", "y", "p=tls", ",", ",", "a=", "n=", "r=", "c=biws", "p=", "==", "é", "\0", "user"];
        for (int i = 0; i < 20_000; i++)
        {
            ScramServer server = new(ScramMechanism.Sha256, (_, _) => stored, "nonce", Secret);
            for (int message = 0; message < 3; message++)
            {
                string text = string.Concat(Enumerable.Range(0, random.Next(9)).Select(_ => pieces[random.Next(pieces.Length)]));
                server.Next(random.Next(5) == 0 ? [0xFF, 0xFE] : Encoding.UTF8.GetBytes(text)).State.ShouldNotBe(LoginState.Done);
            }
        }
    }

    [Fact]
    public void Client_AServerThatAsksForTooMuchOrTooLittle_IsNotAnswered()
    {
        ScramClient client = new(ScramMechanism.Sha256, "user", "pencil", "abc");
        client.Prove("r=abcdef,s=c2FsdA==,i=1"u8).ShouldBeNull();
        client.Prove("r=abcdef,s=c2FsdA==,i=999999999"u8).ShouldBeNull();
        client.Prove("r=other,s=c2FsdA==,i=4096"u8).ShouldBeNull();
        client.Prove("r=abc,s=c2FsdA==,i=4096"u8).ShouldBeNull();
        client.Prove("r=abcdef,s=c2FsdA==,i=4096"u8).ShouldNotBeNull();
    }

    [Theory]
    [InlineData("\0anna\0secret", true)]
    [InlineData("anna\0anna\0secret", true)]
    [InlineData("otto\0anna\0secret", false)]
    [InlineData("\0anna\0wrong", false)]
    [InlineData("\0nemo\0secret", false)]
    [InlineData("\0anna\0", false)]
    [InlineData("anna", false)]
    [InlineData("\0anna\0secret\0", false)]
    public void Plain_NameAndPassword_AreCheckedAgainstTheStoredKeys(string message, bool isRight)
    {
        ScramCredential stored = ScramCredential.Of(ScramMechanism.Sha512, "secret", "salt"u8, 4096);
        PlainServer server = new(
            (user, mechanism) => user == "anna" && mechanism == ScramMechanism.Sha512 ? stored : null,
            ScramCredential.Of(ScramMechanism.Sha256, "", "salt"u8, 4096));
        server.Next(Encoding.UTF8.GetBytes(message)).State.ShouldBe(isRight ? LoginState.Done : LoginState.Failed);
        server.Next("\0anna\0secret"u8).State.ShouldBe(LoginState.Failed); // One try each.
    }

    private static LoginStep LogIn(ScramMechanism mechanism, ScramCredential? stored, string user, string password)
    {
        ScramServer server = new(mechanism, (name, _) => name == user ? stored : null, "server", Secret);
        ScramClient client = new(mechanism, user, password, "client");
        LoginStep step = server.Next(client.Prove(server.Next(client.First).Token)!);
        client.Trusts(step.Token).ShouldBe(step.State == LoginState.Done);
        return step;
    }

    private static string Text(byte[] bytes) => Encoding.UTF8.GetString(bytes);
}
