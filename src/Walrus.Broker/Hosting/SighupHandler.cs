using System.Runtime.InteropServices;

namespace Walrus.Broker.Hosting;

/// <summary>
/// Handles SIGHUP, whose default action would kill the process without closing the store. In a terminal the signal means shutdown.
/// Otherwise it means log rotation or certificate reload.
/// </summary>
internal sealed class SighupHandler : IDisposable
{
    private readonly PosixSignalRegistration _registration;

    /// <summary>
    /// Calls <paramref name="stop"/> if <paramref name="stops"/> is true, otherwise <paramref name="reread"/>, on a thread pool thread.
    /// </summary>
    public SighupHandler(bool stops, Action stop, Action reread)
    {
        _registration = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            (stops ? stop : reread)();
        });
    }

    /// <inheritdoc/>
    public void Dispose() => _registration.Dispose();
}
