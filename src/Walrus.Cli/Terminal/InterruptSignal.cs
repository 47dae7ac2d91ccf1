namespace Walrus.Cli.Terminal;

/// <summary>Routes Ctrl-C to a handler, or cancels the program if there is none. Thread-safe.</summary>
internal sealed class InterruptSignal : IDisposable
{
    private readonly CancellationTokenSource _program = new();
    private Action? _taker;

    /// <summary>Cancelled when the program must exit: on SIGTERM, or on Ctrl-C if no handler is registered.</summary>
    public CancellationToken Program => _program.Token;

    /// <summary>Sets the Ctrl-C handler. Null restores the default.</summary>
    public void SendTo(Action? taker) => Volatile.Write(ref _taker, taker);

    /// <summary>Handles Ctrl-C: calls the registered handler, or cancels the <see cref="Program"/> token if there is none.</summary>
    public void Raise()
    {
        if (Volatile.Read(ref _taker) is { } taker)
        {
            taker();
        }
        else
        {
            _program.Cancel();
        }
    }

    /// <summary>Handles SIGTERM: cancels the <see cref="Program"/> token, even if a Ctrl-C handler is registered.</summary>
    public void End() => _program.Cancel();

    /// <inheritdoc/>
    public void Dispose() => _program.Dispose();
}
