using System.Text.Json;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Frontends.Http.SignIn;
using Walrus.Broker.Hosting;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Node.SignIn;
using Walrus.Testing;

namespace Walrus.Node.Tests.Access;

/// <summary>A console session whose access token has expired, at a provider that responds only when the test lets it.</summary>
public sealed class SignInSessionTests : IAsyncLifetime
{
    /// <summary>A request to the provider times out later than this.</summary>
    private static readonly TimeSpan BeforeTheTimeout = TimeSpan.FromSeconds(10);

    private readonly ManualTime _time = new();
    private readonly TaskCompletionSource<(int, string)> _tokenResponse = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string?> _revoked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _revocationResponse = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TestIssuer _issuer = null!;
    private SignInSessions _sessions = null!;
    private string _cookie = "";
    private int _refreshes;

    public async ValueTask InitializeAsync()
    {
        _issuer = await TestIssuer.StartAsync();
        _issuer.OnToken = () =>
        {
            _ = Interlocked.Increment(ref _refreshes);
            return _tokenResponse.Task;
        };
        _issuer.OnRevocation = token =>
        {
            _revoked.SetResult(token);
            return _revocationResponse.Task;
        };
        JwtValidator tokens = TokenKeys.Prepare(_issuer.Options, TimeProvider.System)(NullLoggerFactory.Instance)!;
        SecurityContext security =
            SecurityContext.Of(static () => ClusterMetadata.Empty, recovers: false, tokens, NullLoggerFactory.Instance, _time);
        _sessions = new(
            new(new("console", static () => "secret", PublicUrl: null, new OpenIdConnectFlow()), tokens, security.Audit),
            new(new EphemeralDataProtectionProvider().CreateProtector("test"), _time),
            security,
            _time);
        DefaultHttpContext signIn = new();
        DateTimeOffset now = _time.GetUtcNow();
        _sessions.Save(signIn, new SignInTicket("ann", null, [], "", now, now.AddHours(1)) { RefreshToken = "first", IdToken = "i" });
        _cookie = signIn.Response.Headers.SetCookie.ToString().Split(';')[0];
    }

    public async ValueTask DisposeAsync()
    {
        _ = _tokenResponse.TrySetResult((503, ""));
        _revocationResponse.SetResult();
        await _issuer.DisposeAsync();
    }

    [Fact]
    public async Task Requests_WhileTheRefreshHangs_WaitOnceAndContinueWithItsLateResponse()
    {
        Task<ClientSession> first = RequestAsync();
        _time.Advance(RefreshCache.WaitMax);

        (await first).TokenFailure.ShouldNotBeNull().IsTransient.ShouldBeTrue();
        (await RequestAsync()).TokenFailure.ShouldNotBeNull().Reason.ShouldContain("not responded");
        GrantRefresh();
        await Wait.UntilAsync(async () => (await RequestAsync()).User == "ann");
        _refreshes.ShouldBe(1);
    }

    [Fact]
    public async Task LateResponse_ThatNoRequestReceivesForAnHour_StillGivesItsRefreshToken()
    {
        RefreshCache cache = new(_time);
        DateTimeOffset now = _time.GetUtcNow();
        SignInTicket ticket = new("ann", null, [], "", now, now.AddHours(12)) { RefreshToken = "first" };
        TaskCompletionSource<OAuthResponse> response = new();
        Task<OAuthResponse> request = cache.GetAsync(ticket, () => response.Task);
        _time.Advance(RefreshCache.WaitMax);
        (await request).Problem.ShouldNotBeNull();

        response.SetResult(new OAuthResponse(JsonElement.Parse("""{"refresh_token":"second"}"""), null));
        _time.Advance(TimeSpan.FromHours(1));

        await Wait.UntilAsync(() => cache.WithMissedTokens(ticket).RefreshToken == "second");
    }

    [Fact]
    public async Task Refresh_AfterTheProviderHung_IsWaitedForOnlyBriefly()
    {
        Task<ClientSession> first = RequestAsync();
        _time.Advance(RefreshCache.WaitMax);
        _ = await first;
        _time.Advance(TimeSpan.FromMinutes(1));

        Task<ClientSession> next = RequestAsync();
        _time.Advance(RefreshCache.SlowWaitMax);

        (await next).TokenFailure.ShouldNotBeNull().IsTransient.ShouldBeTrue();
    }

    [Fact]
    public async Task Refresh_RejectedTooLateForItsRequest_EndsTheSessionAtTheNext()
    {
        Task<ClientSession> first = RequestAsync();
        _time.Advance(RefreshCache.WaitMax);
        _ = await first;

        _tokenResponse.SetResult((400, """{"error":"invalid_grant"}"""));

        await Wait.UntilAsync(async () => (await RequestAsync()).TokenFailure is { IsTransient: false });
        _refreshes.ShouldBe(1);
    }

    [Fact]
    public async Task Refresh_WithARejectedSecret_NamesItsFileAndKeepsTheSession()
    {
        _tokenResponse.SetResult((401, """{"error":"invalid_client"}"""));

        LoginFailure failure = (await RequestAsync()).TokenFailure.ShouldNotBeNull();

        failure.Reason.ShouldMention("invalid_client", "--console-client-secret-file");
        failure.IsTransient.ShouldBeTrue();
    }

    [Fact]
    public async Task SignOut_WhileTheRevocationHangs_RespondsAfterThreeSecondsWithoutARefresh()
    {
        DefaultHttpContext context = ContextOfTheCookie();
        ClientSession session = await RequestAsync(context, mayRefresh: false);

        Task signOut = _sessions.SignOutAsync(context, session);
        (await _revoked.Task.Soon()).ShouldBe("first");
        _time.Advance(TimeSpan.FromSeconds(3));

        await signOut.WaitAsync(BeforeTheTimeout, TimeProvider.System);
        _refreshes.ShouldBe(0);
    }

    [Fact]
    public async Task SignOut_DuringARefresh_RevokesItsNewToken()
    {
        Task<ClientSession> refreshing = RequestAsync();
        DefaultHttpContext context = ContextOfTheCookie();
        Task signOut = _sessions.SignOutAsync(context, await RequestAsync(context, mayRefresh: false));
        _time.Advance(RefreshCache.WaitMax);
        await Task.WhenAll(refreshing, signOut).WaitAsync(BeforeTheTimeout, TimeProvider.System);

        GrantRefresh();

        (await _revoked.Task.Soon()).ShouldBe("second");
    }

    private void GrantRefresh() =>
        _tokenResponse.SetResult((200, $$"""{"access_token":"{{_issuer.Make("ann")}}","refresh_token":"second"}"""));

    private DefaultHttpContext ContextOfTheCookie()
    {
        DefaultHttpContext context = new();
        context.Request.Headers.Cookie = _cookie;
        return context;
    }

    private async Task<ClientSession> RequestAsync(HttpContext? context = null, bool mayRefresh = true)
    {
        ClientSession session = new("::1", isSecure: true);
        _ = await _sessions.TryLogInAsync(context ?? ContextOfTheCookie(), session, mayRefresh).AsTask()
            .WaitAsync(BeforeTheTimeout, TimeProvider.System);
        return session;
    }
}
