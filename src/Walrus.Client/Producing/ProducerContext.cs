namespace Walrus.Client.Producing;

/// <summary>The dependencies that all partition senders of a producer share.</summary>
internal sealed class ProducerContext(WalrusProducerOptions options, ServerRing servers, CancellationToken stop)
{
    public WalrusProducerOptions Options { get; } = options;

    public ServerRing Servers { get; } = servers;

    public InFlightPuts Puts { get; } = new();

    /// <summary>Cancelled when the producer is disposed.</summary>
    public CancellationToken Stop { get; } = stop;

    public bool IsOver(long deadline) => Options.TimeProvider.GetTimestamp() >= deadline;

    /// <summary>Waits with exponential backoff.</summary>
    public Task PauseAsync(int round)
    {
        TimeSpan pause = Options.RetryDelayMin * (1 << Math.Min(round, 10));
        return Task.Delay(pause < Options.RetryDelayMax ? pause : Options.RetryDelayMax, Options.TimeProvider, Stop);
    }
}
