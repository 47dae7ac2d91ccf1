using System.Text;
using Walrus.Testing;

namespace Walrus.Broker.Tests;

/// <summary>
/// A broker with TLS, made with <c>walrus-cli</c> as an operator does it. The user <c>shop</c> may use the topics <c>orders…</c> with the
/// group <c>billing</c>; <c>crawler</c> may write to them, <see cref="CrawlerBytesMax"/> in a second.
/// </summary>
public sealed class SecureBroker : IAsyncLifetime
{
    /// <summary>How much <c>crawler</c> may send in a second.</summary>
    public const int CrawlerBytesMax = 100_000;

    /// <summary>Of both users.</summary>
    public const string Password = "herring & mussel";

    private const string AdminPassword = "the admin's password";

    private readonly TempDirectory _folder = new();
    private WalrusBroker _broker = null!;

    public string Address => _broker.Address;

    public string Certificates => Path.Combine(_folder.Path, "certs");

    public string Authority => Path.Combine(Certificates, "ca.crt");

    public async ValueTask InitializeAsync()
    {
        await WalrusCli.RunAsync("certs", "new", Certificates, "--node", "1=localhost");
        _broker = await WalrusBroker.StartAsync(
            new WalrusBrokerOptions { AdminPassword = AdminPassword, CertificatesDirectory = Path.Combine(Certificates, "node-1") });
        string password = Write("password", Password + "\n");
        string script = $"""
            users create shop --new-password-file "{password}"
            grants add shop produce orders*
            grants add shop create orders*
            grants add shop consume orders* --group billing
            grants add shop consume orders* --group shared
            users create crawler --new-password-file "{password}"
            grants add crawler produce orders*
            grants add crawler create orders*
            users limit crawler --send {CrawlerBytesMax}
            """;
        await WalrusCli.RunAsync(Encoding.UTF8.GetBytes(script), AsAdministrator([]));
    }

    public async ValueTask DisposeAsync()
    {
        await _broker.DisposeAsync();
        _folder.Dispose();
    }

    public Task<string> AdministerAsync(params string[] arguments) => WalrusCli.RunAsync(AsAdministrator(arguments));

    private string[] AsAdministrator(string[] arguments) =>
        [.. arguments, "--addr", Address, "--ca", Authority, "--user", "admin", "--password-file", Write("admin", AdminPassword)];

    private string Write(string name, string text)
    {
        string path = Path.Combine(_folder.Path, name);
        File.WriteAllText(path, text);
        return path;
    }
}
