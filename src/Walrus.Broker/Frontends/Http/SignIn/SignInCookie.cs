using System.Buffers.Text;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Walrus.Broker.Frontends.Http.Pages;

namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>
/// Stores an encrypted <see cref="SignInTicket"/> in the browser. The plaintext is a marker byte and the deflated JSON.
/// </summary>
internal sealed class SignInCookie(IDataProtector protector, TimeProvider time)
{
    /// <summary>By default, nginx returns 502 for a response with more header bytes.</summary>
    public const int ProxyHeaderBytes = 4_096;

    private const string Name = "walrus-sign-in";
    private const string CompletedName = "walrus-signed-in";
    private const byte Deflated = 1;

    /// <summary>The status line, this cookie's name and attributes, and the headers that are added later, such as Date.</summary>
    private const int OtherHeaderBytes = 320;

    private readonly ChunkingCookieManager _cookies = new();

    /// <summary>
    /// Notes whether the browser's last sign-in has completed. The callback cannot tell that from the session's cookie, which a browser
    /// withholds when it comes from the provider. The mark grants nothing.
    /// </summary>
    public static void MarkCompleted(HttpContext context, bool isCompleted)
    {
        CookieOptions options = LoginCookie.OptionsFor(context, isCompleted ? HttpLogin.ConsoleLoginMax : TimeSpan.Zero);
        options.SameSite = SameSiteMode.Lax;
        options.Path = ConsoleSignIn.CallbackPath;
        context.Response.Cookies.Append(CompletedName, "1", options);
    }

    public static bool IsMarkedCompleted(HttpContext context) => context.Request.Cookies.ContainsKey(CompletedName);

    /// <summary>Returns the ticket of a session that lasts, or why the session has ended. Returns neither without a cookie.</summary>
    public (SignInTicket? Ticket, string? Ending) Read(HttpContext context)
    {
        if (_cookies.GetRequestCookie(context, Name) is not { } text)
        {
            return default;
        }

        return Decode(text) switch
        {
            null => (null, "the session has ended, because the cluster secret or the token settings have changed; sign in again"),
            { Ending: { } reason } => (null, reason),
            var ticket when ticket.SessionEnds <= time.GetUtcNow() =>
                (null, $"the session has reached its limit of {HttpLogin.ConsoleLoginMax.TotalHours} hours; sign in again"),
            var ticket => (ticket, null),
        };
    }

    /// <summary>Omits the ID token if it would exceed <see cref="ProxyHeaderBytes"/>. Returns the estimated size of all headers.</summary>
    public int Write(HttpContext context, SignInTicket ticket)
    {
        int others = OtherHeaderBytes
            + context.Response.Headers.Sum(static header => header.Value.Sum(value => $"{header.Key}: {value}\r\n".Length));
        string text = Encode(ticket);
        if (others + text.Length > ProxyHeaderBytes)
        {
            text = Encode(ticket with { IdToken = null });
        }

        // The cookie outlasts its session, so that the console can tell the person why the session has ended.
        TimeSpan age = ticket.SessionEnds - time.GetUtcNow() + HttpLogin.ConsoleLoginMax;
        _cookies.AppendResponseCookie(context, Name, text, LoginCookie.OptionsFor(context, age));
        return others + text.Length;
    }

    public void Delete(HttpContext context)
    {
        _cookies.DeleteCookie(context, Name, LoginCookie.OptionsFor(context, TimeSpan.Zero));
        MarkCompleted(context, isCompleted: false);
    }

    private string Encode(SignInTicket ticket)
    {
        // Tokens are base64 text, so deflating saves a quarter. Nothing in a ticket comes from a request, so its size reveals no secret.
        using MemoryStream plaintext = new();
        plaintext.WriteByte(Deflated);
        using (DeflateStream deflater = new(plaintext, CompressionLevel.SmallestSize, leaveOpen: true))
        {
            deflater.Write(JsonSerializer.SerializeToUtf8Bytes(ticket, SignInJson.Default.SignInTicket));
        }

        return Base64Url.EncodeToString(protector.Protect(plaintext.ToArray()));
    }

    private SignInTicket? Decode(string text)
    {
        try
        {
            byte[] plaintext = protector.Unprotect(Base64Url.DecodeFromChars(text));
            if (plaintext is not [Deflated, ..])
            {
                return null;
            }

            // Only a node can have encrypted these bytes, so their inflated size needs no limit.
            using DeflateStream inflater = new(new MemoryStream(plaintext, 1, plaintext.Length - 1), CompressionMode.Decompress);
            return JsonSerializer.Deserialize(inflater, SignInJson.Default.SignInTicket);
        }
        catch (Exception invalid) when (invalid is CryptographicException or FormatException)
        {
            return null;
        }
    }
}
