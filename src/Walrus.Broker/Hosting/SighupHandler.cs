using System.Runtime.InteropServices;

namespace Walrus.Broker.Hosting;

/// <summary>
/// What SIGHUP does, which would end the process without closing the store. To a broker that was started in a terminal it says that the terminal is gone; any
/// other gets it from a program that has moved its log file or written new certificates.
/// </summary>
internal sealed class SighupHandler : IDisposable
{
    private readonly PosixSignalRegistration _registration;

    /// <summary>
    /// Answers the signal until it is disposed: by <paramref name="stop"/> where it <paramref name="stops"/> the broker. Both actions are called from a thread
    /// of the pool.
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
