using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Walrus.Broker.Frontends.Http.Pages;
using Walrus.Broker.Security;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>A person's console session. It has only the groups that grants name, because all of them may not fit in a cookie.</summary>
internal sealed record SignInTicket(
    string User,
    string? DisplayName,
    string[] Groups,
    string GroupsDigest,
    DateTimeOffset TokenEnds,
    DateTimeOffset SessionEnds,
    string? RefreshToken)
{
    public static SignInTicket Of(ValidatedToken token, AccessRules rules, DateTimeOffset sessionEnds, string? refreshToken) => new(
        token.User, token.DisplayName, rules.SelectGranted(token.Groups)?.ToArray() ?? [], rules.GroupsDigest, token.Ends, sessionEnds,
        refreshToken);

    public bool IsValid(AccessRules rules, DateTimeOffset now) => now < TokenEnds && GroupsDigest == rules.GroupsDigest;

    /// <summary>Becomes true shortly before the ticket expires, so that it does not expire within a request.</summary>
    public bool NeedsRefresh(AccessRules rules, DateTimeOffset now) => !IsValid(rules, now + Limits.TokenClockSkew);

    public ValidatedToken ToToken() => new(
        User, TokenEnds < SessionEnds ? TokenEnds : SessionEnds, Groups.ToHashSet(StringComparer.Ordinal))
    {
        DisplayName = DisplayName,
    };
}

/// <summary>Stores an encrypted <see cref="SignInTicket"/> in the browser.</summary>
internal sealed class SignInCookie(IDataProtector protector, TimeProvider time)
{
    private const string Name = "walrus-sign-in";

    private readonly ChunkingCookieManager _cookies = new();

    /// <summary>Returns null if the cookie is absent or invalid, or if its session has ended.</summary>
    public SignInTicket? Read(HttpContext context)
    {
        try
        {
            SignInTicket? ticket = _cookies.GetRequestCookie(context, Name) is { } text
                ? JsonSerializer.Deserialize(protector.Unprotect(Base64Url.DecodeFromChars(text)), SignInJson.Default.SignInTicket)
                : null;
            return ticket?.SessionEnds > time.GetUtcNow() ? ticket : null;
        }
        catch (Exception invalid) when (invalid is CryptographicException or FormatException)
        {
            return null;
        }
    }

    public void Write(HttpContext context, SignInTicket ticket) => _cookies.AppendResponseCookie(
        context,
        Name,
        Base64Url.EncodeToString(protector.Protect(JsonSerializer.SerializeToUtf8Bytes(ticket, SignInJson.Default.SignInTicket))),
        LoginCookie.OptionsFor(context, ticket.SessionEnds - time.GetUtcNow()));

    public void Delete(HttpContext context) => _cookies.DeleteCookie(context, Name, LoginCookie.OptionsFor(context, TimeSpan.Zero));
}

[JsonSerializable(typeof(SignInTicket))]
internal sealed partial class SignInJson : JsonSerializerContext;
