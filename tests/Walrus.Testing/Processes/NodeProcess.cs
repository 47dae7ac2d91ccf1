using System.Net;
using Walrus.Client;
using Walrus.Testing.Assertions;
using Walrus.Testing.Programs;

namespace Walrus.Testing.Processes;

/// <summary>A running <c>walrus</c>. Disposing it kills it.</summary>
public sealed class NodeProcess : IAsyncDisposable
{
    private const string ReadyMark = "walrus ready ";

    private readonly ChildProcess _process;

    private NodeProcess(ChildProcess process, string ready)
    {
        _process = process;
        Dictionary<string, string> said =
            ready[ReadyMark.Length..].Split(' ').Select(item => item.Split('=')).ToDictionary(item => item[0], item => item[1]);
        Client = IPEndPoint.Parse(said["client"]);
        Raft = IPEndPoint.Parse(said["raft"]);
        Http = IPEndPoint.Parse(said["http"]);
    }

    /// <summary>The address for clients.</summary>
    public IPEndPoint Client { get; }

    /// <summary>The address for other nodes.</summary>
    public IPEndPoint Raft { get; }

    /// <summary>The address for health checks and metrics.</summary>
    public IPEndPoint Http { get; }

    /// <summary>The log lines so far.</summary>
    public string Log => _process.Errors.Text;

    /// <summary>The process ID.</summary>
    public int Id => _process.Id;

    private ClientSecurity Security { get; init; } = ClientSecurity.None;

    /// <summary>Starts a node and waits until it is ready.</summary>
    /// <exception cref="InvalidOperationException">The node exited. The message has its log.</exception>
    public static async Task<NodeProcess> StartAsync(NodeSettings settings)
    {
        ChildProcess process = Launch(settings);
        try
        {
            return new NodeProcess(process, await ReadyAsync(process)) { Security = settings.Security };
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a node and does not wait; the caller disposes it.</summary>
    public static ChildProcess Launch(NodeSettings settings) => settings.Namespace is { } name
        ? ChildProcess.Start(
            "ip", ["netns", "exec", name, settings.Program ?? Program, .. settings.Arguments()], Home, settings.Environment())
        : ChildProcess.Start(settings.Program ?? Program, settings.Arguments(), Home, settings.Environment());

    /// <summary>Runs <c>walrus</c> with arguments that make it exit by itself.</summary>
    public static async Task<Finished> RunToEndAsync(params IEnumerable<string> arguments)
    {
        await using ChildProcess process = ChildProcess.Start(Program, arguments, Home);
        return await process.FinishAsync();
    }

    /// <summary>Creates a client, which the caller disposes.</summary>
    public WalrusClient Connect(int inFlightMax = 1_024) => new(new WalrusClientOptions
    {
        Host = Client.Address.ToString(),
        Port = Client.Port,
        MaxInFlight = inFlightMax,
        ConnectTimeout = Wait.Timeout,
        Security = Security,
    });

    /// <summary>Sends SIGKILL without waiting. See <see cref="WaitForExitAsync"/>.</summary>
    public void Kill() => _process.Kill();

    /// <summary>Sends a signal that it handles.</summary>
    public void Send(Signal signal) => _process.Send(signal);

    /// <summary>Waits for the exit, and returns the exit code.</summary>
    public Task<int> WaitForExitAsync() => _process.WaitForExitAsync();

    /// <summary>Sends SIGKILL, and waits for the exit.</summary>
    public async Task KillAsync()
    {
        Kill();
        await WaitForExitAsync();
    }

    /// <summary>Stops the node gracefully, and returns the exit code.</summary>
    public async Task<int> StopAsync(Signal signal = Signal.Terminate)
    {
        Send(signal);
        return await WaitForExitAsync();
    }

    /// <summary>Waits for a log line.</summary>
    public Task<string> FindLogAsync(Predicate<string> match) => _process.Errors.FindAsync(match);

    /// <summary>Anonymous memory in RAM now.</summary>
    public long RssAnonBytes() => ProcessMemory.RssAnonBytes(Id);

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private static string Program => BuiltProgram.PathOf("src/Walrus.Node", "walrus");

    private static string Home => Path.GetTempPath();

    private static async Task<string> ReadyAsync(ChildProcess process)
    {
        try
        {
            return await process.Output.FindAsync(line => line.StartsWith(ReadyMark, StringComparison.Ordinal));
        }
        catch (TimeoutException hung)
        {
            throw new TimeoutException($"walrus did not become ready. Its log:\n{process.Errors.Text}", hung);
        }
        catch (InvalidOperationException ended)
        {
            throw new InvalidOperationException(
                $"walrus exited with {await process.WaitForExitAsync()} before it was ready. Its log:\n{process.Errors.Text}", ended);
        }
    }
}
