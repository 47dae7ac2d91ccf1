using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;

namespace Walrus;

internal static class TlsClosing
{
    /// <summary>
    /// Sends close_notify, without which the remote side cannot tell the end of the data from a truncation. Never throws. No read may be
    /// running, because <see cref="SslStream"/> does not synchronize the two.
    /// </summary>
    public static async Task NotifyAsync(SslStream? tls)
    {
        try
        {
            if (tls is { IsAuthenticated: true })
            {
                await tls.ShutdownAsync().ConfigureAwait(false);
            }
        }
        catch (Exception broken)
            when (broken is IOException or InvalidOperationException or AuthenticationException or CryptographicException)
        {
            // The connection or its TLS session has already failed.
        }
    }
}
