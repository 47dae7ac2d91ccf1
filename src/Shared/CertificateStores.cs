using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography.X509Certificates;

namespace Walrus;

/// <summary>
/// On Linux, .NET validates every certificate chain with the user's stores below the home directory. If the account has no home directory,
/// as is common for services and containers, the first validation and all later ones throw.
/// </summary>
internal static class CertificateStores
{
    private static readonly Lock Gate = new();

    /// <summary>Gives an account without a home directory empty stores. Call it before the first TLS handshake.</summary>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The runtime reads HOME, and has no other setting for the stores.")]
    public static void Initialize()
    {
        lock (Gate)
        {
            string? home = Environment.GetEnvironmentVariable("HOME");
            if (!OperatingSystem.IsLinux() || !string.IsNullOrEmpty(home)
                || Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify).Length > 1)
            {
                return;
            }

            // The runtime caches the location. Only root can create this path; in /tmp, any account could add a trusted CA.
            Environment.SetEnvironmentVariable("HOME", "/nonexistent");
            try
            {
                new X509Store(StoreName.My, StoreLocation.CurrentUser, OpenFlags.ReadOnly).Dispose();
            }
            finally
            {
                Environment.SetEnvironmentVariable("HOME", home);
            }
        }
    }
}
