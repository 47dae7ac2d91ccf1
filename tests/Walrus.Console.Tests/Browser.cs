using PuppeteerSharp;

namespace Walrus.Console.Tests;

/// <summary>One Chromium for all tests; null where the machine has none.</summary>
internal static class Browser
{
    /// <summary>Why there is no browser; null when there is one.</summary>
    public static string? Missing { get; } = Find() is null ? "there is no Chromium on the PATH" : null;

    /// <summary>Starts it. It asks nothing of the network but what pages ask.</summary>
    public static Task<IBrowser> StartAsync(string profile) => Puppeteer.LaunchAsync(new LaunchOptions
    {
        ExecutablePath = Find(),
        UserDataDir = profile,
        Timeout = (int)Wait.Timeout.TotalMilliseconds,
        Args =
        [
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--hide-scrollbars",
            .. Environment.IsPrivilegedProcess ? new[] { "--no-sandbox" } : [], // Without it, it does not start as root.
        ],
    });

    private static string? Find() => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .SelectMany(static folder => new[] { "chromium", "chromium-browser", "google-chrome" }.Select(name => Path.Combine(folder, name)))
        .FirstOrDefault(File.Exists);
}
