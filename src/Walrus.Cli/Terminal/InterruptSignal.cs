namespace Walrus.Cli.Terminal;

/// <summary>Routes Ctrl-C to a handler, or cancels the program if there is none. Thread-safe.</summary>
internal sealed class InterruptSignal : IDisposable
{
    private readonly CancellationTokenSource _program = new();
    private Action? _taker;

    /// <summary>Cancelled when the program is to end.</summary>
    public CancellationToken Program => _program.Token;

    /// <summary>Sets the Ctrl-C handler. Null restores the default.</summary>
    public void SendTo(Action? taker) => Volatile.Write(ref _taker, taker);

    /// <summary>Ctrl-C was pressed.</summary>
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

    /// <summary>Cancels the program regardless of the handler, for SIGTERM.</summary>
    public void End() => _program.Cancel();

    /// <inheritdoc/>
    public void Dispose() => _program.Dispose();
}
