using System.Buffers.Text;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Walrus.Broker.Frontends.Http;
using Walrus.Broker.Frontends.Http.SignIn;
using Walrus.Testing;

namespace Walrus.Node.Tests.Access;

public sealed class SignInCookieTests
{
    /// <summary>The plaintext of a cookie of release 0.2.2070.</summary>
    private const string Released = """
        {"User":"ann","DisplayName":null,"Groups":["ops"],"GroupsDigest":"x","TokenEnds":"2025-01-01T01:00:00+00:00",
        "SessionEnds":"2025-01-01T12:00:00+00:00","RefreshToken":"r"}
        """;

    private readonly IDataProtector _protector = new EphemeralDataProtectionProvider().CreateProtector("test");
    private readonly ManualTime _time = new();

    [Fact]
    public void Cookie_OfTheLastRelease_IsReadUntilItEndsWithAReason()
    {
        using MemoryStream plaintext = new();
        plaintext.WriteByte(1);
        using (DeflateStream deflater = new(plaintext, CompressionLevel.Optimal, leaveOpen: true))
        {
            deflater.Write(Encoding.UTF8.GetBytes(Released));
        }

        string cookie = Base64Url.EncodeToString(_protector.Protect(plaintext.ToArray()));

        Read(cookie).Ticket.ShouldNotBeNull().RefreshToken.ShouldBe("r");
        _time.Advance(HttpLogin.ConsoleLoginMax);
        Read(cookie).Ticket.ShouldBeNull();
        Read(cookie).Ending.ShouldNotBeNull().ShouldContain("12 hours");
    }

    [Theory]
    [InlineData(700, true)]
    [InlineData(2_000, false)]
    public void Cookie_BesideTheCallbacksOtherHeaders_FitsAProxysDefault(int refreshTokenChars, bool keepsIdToken)
    {
        SignInTicket ticket = Ticket(refreshTokenChars);

        (string cookie, int bytes) = Write(ticket);

        bytes.ShouldBeLessThanOrEqualTo(SignInCookie.ProxyHeaderBytes);
        SignInTicket read = Read(cookie).Ticket.ShouldNotBeNull();
        (read.RefreshToken, read.IdToken).ShouldBe((ticket.RefreshToken, keepsIdToken ? ticket.IdToken : null));
    }

    private static string RandomToken(int chars) => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(chars * 3 / 4));

    private SignInTicket Ticket(int refreshTokenChars) =>
        new("ann", null, ["ops"], RandomToken(44), _time.GetUtcNow(), _time.GetUtcNow() + HttpLogin.ConsoleLoginMax)
        {
            RefreshToken = RandomToken(refreshTokenChars),
            IdToken = RandomToken(1_200),
        };

    private (string Cookie, int Bytes) Write(SignInTicket ticket)
    {
        DefaultHttpContext context = new();
        context.Response.Headers["Others"] = new string('x', 1_100);
        int bytes = new SignInCookie(_protector, _time).Write(context, ticket);
        return (context.Response.GetTypedHeaders().SetCookie.Single().Value.ToString(), bytes);
    }

    private (SignInTicket? Ticket, string? Ending) Read(string cookie)
    {
        DefaultHttpContext context = new();
        context.Request.Headers.Cookie = $"walrus-sign-in={cookie}";
        return new SignInCookie(_protector, _time).Read(context);
    }
}
