using Walrus.Cli.Common;
using Walrus.Cli.Import;
using Walrus.Cli.Rendering;
using Walrus.Cli.Settings;
using Walrus.Cli.Terminal;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Infrastructure;

/// <summary>The client and output streams of one command. Owns the client.</summary>
internal sealed class CommandSession : IAsyncDisposable
{
    /// <summary>How long <c>walrus-cli</c> tries to connect to one of several addresses before it tries the next.</summary>
    public static readonly TimeSpan CliConnectTimeout = TimeSpan.FromSeconds(5);

    private readonly ServerEndpoints _endpoints;
    private WalrusClient _client;

    /// <summary>A session with a client that connects with its first request.</summary>
    public CommandSession(CliContext context, CliSettings settings)
    {
        Context = context;
        Settings = settings;
        var facts = context.Console.Facts;
        OutputText = new SpectreText(settings.Colours && facts.OutputIsTerminal, facts.OutputIsTerminal ? facts.Width : null);
        ErrorText = new SpectreText(settings.Colours && facts.ErrorIsTerminal, facts.ErrorIsTerminal ? facts.Width : null);
        Results = ResultsFor(context.Console.Output);
        _endpoints = new ServerEndpoints(context.Time);
        _client = NewClient();
    }

    public CliContext Context { get; }

    public CliSettings Settings { get; }

    /// <summary>The client; <see cref="ReconnectAsync"/> replaces it.</summary>
    public WalrusClient Client => _client;

    /// <summary>Writes command results to standard output, in the selected format.</summary>
    public IResults Results { get; }

    /// <summary>The renderer for standard output.</summary>
    public SpectreText OutputText { get; }

    /// <summary>The renderer for standard error.</summary>
    public SpectreText ErrorText { get; }

    public ByteOutput Output => Context.Console.Output;

    public TimeProvider Time => Context.Time;

    /// <summary>Creates a result writer in the selected output format.</summary>
    public IResults ResultsFor(ByteOutput output) => Settings.Format == OutputFormat.Json
        ? new JsonResults(output)
        : new TextResults(output, Note, OutputText);

    /// <summary>Prints a message to standard error.</summary>
    public void Note(string message) => Context.Console.Error.WriteLine(message);

    /// <summary>Reports that the command may not do what the user intended.</summary>
    public void Warn(string message) => Context.Console.Warn(message);

    /// <summary>Reports a successful command that had no effect.</summary>
    public void NoteUnchanged(string reason) => Note($"nothing changed: {reason}");

    /// <summary>Prints the times and sizes of a settings change as they were understood.</summary>
    public void NoteSettings(SettingsPatch? change)
    {
        foreach (var line in change is null ? [] : SettingsEcho.Of(change))
        {
            Note(line);
        }
    }

    /// <summary>Replaces the client, so that its queued requests are never sent.</summary>
    public async ValueTask ReconnectAsync()
    {
        var old = _client;
        _client = NewClient();
        await old.DisposeAsync();
    }

    /// <summary>Builds options for an idempotent producer that retries for <paramref name="retryFor"/>.</summary>
    public WalrusProducerOptions ProducerOptions(TimeSpan retryFor)
    {
        var timeout = retryFor < WalrusProducerOptions.DeliveryMax ? retryFor : WalrusProducerOptions.DeliveryMax;
        var options = new WalrusProducerOptions
        {
            Servers = ServersFromCurrent(),
            Endpoints = _endpoints,
            DeliveryTimeout = timeout,
            RequestTimeout = Settings.TimeoutWhenRetried(timeout),
            SilenceTimeout = Context.SilenceTimeout,
            TimeProvider = Time,
            Security = Settings.Security,
        };
        options.ConnectTimeout = Settings.ConnectTimeout(options.ConnectTimeout);
        return options;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _client.DisposeAsync();

    /// <summary>Creates another client, which the caller owns.</summary>
    public WalrusClient NewClient() => new(new WalrusClientOptions
    {
        Servers = Settings.Address.Servers,
        Endpoints = _endpoints,
        RequestTimeout = Settings.Timeout,
        ConnectTimeout = Settings.ConnectTimeout(CliConnectTimeout),
        SilenceTimeout = Context.SilenceTimeout,
        MaxFrameBytes = FrameLimits.DroppedFrameBytesMax, // The broker enforces each topic's limit.
        MaxInFlight = LineBatch.WindowLines,
        TimeProvider = Context.Time,
        Security = Settings.Security,
    });

    /// <summary>Starts the list at the client's server, so that a producer does not wait for a node that the client has left.</summary>
    private ServerAddress[] ServersFromCurrent()
    {
        ServerAddress[] servers = [.. Settings.Address.Servers];
        var current = Array.IndexOf(servers, _client.CurrentServer);
        return [.. servers[current..], .. servers[..current]];
    }
}
