using System.Collections;
using Walrus;
using Walrus.Broker.Configuration;
using Walrus.Broker.Hosting;
using Walrus.Node;
using Walrus.Node.Options;

const int Success = 0;
const int Failure = 1;
const int Usage = 2;

switch (CommandLine.Parse(args, Environment(), NodeVersion.Text))
{
    case OptionsOutcome.Print print:
        Console.Out.WriteLine(print.Text);
        return Success;
    case OptionsOutcome.UsageError error:
        Console.Error.WriteLine($"walrus: {error.Line}");
        return Usage;
    case OptionsOutcome.Run run:
        return await RunAsync(run.Options with { StopsAtHangUp = IsInTerminal() });
    default:
        throw new InvalidOperationException("Unknown outcome.");
}

// Whether any standard stream is a terminal. False under nohup or as a service, where the broker must outlive its terminal.
static bool IsInTerminal() => !Console.IsInputRedirected || !Console.IsOutputRedirected || !Console.IsErrorRedirected;

static async Task<int> RunAsync(NodeOptions options)
{
    try
    {
        await using NodeHost host = await NodeHost.StartAsync(options, TimeProvider.System, CancellationToken.None);
        string ready = $"walrus ready client={host.Client} raft={host.Raft}";
        Console.Out.WriteLine(host.Http is { } http ? $"{ready} http={http}" : ready);
        string? manager = System.Environment.GetEnvironmentVariable("NOTIFY_SOCKET");
        SystemdNotice.Tell(SystemdNotice.Ready, manager);
        await host.WaitForStopRequestAsync();
        SystemdNotice.Tell(SystemdNotice.Stopping, manager);
        return await StopAsync(host) ? Success : Failure;
    }
    catch (OperationCanceledException)
    {
        return Success; // Shutdown was requested during startup.
    }
    catch (Exception problem) when (StartFailure.Describe(problem) is { } line)
    {
        Console.Error.WriteLine($"walrus: {line}");
        return Failure;
    }
}

// Components wait for their last writes, which a hung disk never completes. Disposing the host would wait too.
static async Task<bool> StopAsync(NodeHost host)
{
    TimeSpan timeout = Limits.ShutdownDrainMax + Limits.HandOverMax + Limits.ShutdownCloseMax;
    try
    {
        return await Task.Run(host.StopAsync).WaitAsync(timeout, TimeProvider.System);
    }
    catch (TimeoutException)
    {
        Console.Error.WriteLine($"walrus: The shutdown took over {(int)timeout.TotalSeconds} s and was aborted. Check the data disk.");
        System.Environment.Exit(Failure);
        throw;
    }
}

static Dictionary<string, string> Environment()
{
    Dictionary<string, string> variables = new(StringComparer.Ordinal);
    foreach (DictionaryEntry variable in System.Environment.GetEnvironmentVariables())
    {
        variables[(string)variable.Key] = variable.Value as string ?? string.Empty;
    }

    return variables;
}
