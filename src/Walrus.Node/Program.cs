using System.Collections;
using Microsoft.Extensions.Hosting.WindowsServices;
using Walrus;
using Walrus.Broker.Configuration;
using Walrus.Broker.Hosting;
using Walrus.Broker.Node.Clustering;
using Walrus.Node;
using Walrus.Node.Options;

const int Success = 0;
const int Failure = 1;
const int Usage = 2;

if (OperatingSystem.IsWindows() && Console.IsErrorRedirected)
{
    Console.SetError(new StreamWriter(Console.OpenStandardError()) { AutoFlush = true }); // UTF-8 instead of the console's code page.
}

return OperatingSystem.IsWindows() && WindowsServiceHelpers.IsWindowsService()
    ? await WindowsService.RunAsync((report, stop) => RunAsync(args, isWindowsService: true, report, stop))
    : await RunAsync(args, isWindowsService: false, static error => Console.Error.WriteLine($"walrus: {error}"), CancellationToken.None);

static async Task<int> RunAsync(string[] args, bool isWindowsService, Action<string> report, CancellationToken stop)
{
    Dictionary<string, string> environment = Environment();
    if (HeapLimit.Apply(environment) is { } invalid)
    {
        report(invalid);
        return Usage;
    }

    switch (CommandLine.Parse(args, environment, NodeVersion.Text))
    {
        case OptionsOutcome.Print print:
            Console.Out.WriteLine(print.Text);
            return Success;
        case OptionsOutcome.UsageError error:
            report(error.Line);
            return Usage;
        case OptionsOutcome.Run run when isWindowsService && !Path.IsPathFullyQualified(run.Options.DataDirectory):
            report("--data-dir: a Windows service starts in the system directory. Set an absolute path.");
            return Usage;
        case OptionsOutcome.Run run:
            return await HostAsync(run.Options with { StopsAtHangUp = IsInTerminal(), HandlesSignals = !isWindowsService }, report, stop);
        default:
            throw new InvalidOperationException("Unknown outcome.");
    }
}

// Whether any standard stream is a terminal. False under nohup or as a service, where the broker must outlive its terminal.
static bool IsInTerminal() => !Console.IsInputRedirected || !Console.IsOutputRedirected || !Console.IsErrorRedirected;

static async Task<int> HostAsync(NodeOptions options, Action<string> report, CancellationToken stop)
{
    using LookupThreads lookupThreads = LookupThreads.Start();
    try
    {
        if (await ServeAsync(options, report, stop) is not { } cause)
        {
            return Success;
        }

        // The log has been flushed, so the cause is the last line. Kubernetes keeps only the last 2 KB as the termination message.
        report(cause);
        return Failure;
    }
    catch (OperationCanceledException)
    {
        return Success; // Shutdown was requested during startup.
    }
    catch (Exception problem) when (StartFailure.Describe(problem) is { } line)
    {
        report(line + PermissionAdvice.For(problem, options.DataDirectory));
        return Failure;
    }
}

// Runs a node until it stops. Returns the cause if it failed.
static async Task<string?> ServeAsync(NodeOptions options, Action<string> report, CancellationToken stop)
{
    await using NodeHost host = await NodeHost.StartAsync(options, TimeProvider.System, stop);
    Task stopping = host.WaitForStopRequestAsync().WaitAsync(stop);
    Task status = StatusFile.RunAsync(host, options, stopping, TimeProvider.System);
    string ready = $"walrus ready client={host.Client} raft={host.Raft}";
    Console.Out.WriteLine(host.Http is { } http ? $"{ready} http={http}" : ready);
    string? manager = System.Environment.GetEnvironmentVariable("NOTIFY_SOCKET");
    SystemdNotice.Tell(SystemdNotice.Ready, manager);
    await stopping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    SystemdNotice.Tell(SystemdNotice.Stopping, manager);
    if (await StopAsync(host, status, report))
    {
        return null;
    }

    return host.Failure ?? "The store did not close cleanly, so the next start recovers it. Check the data disk.";
}

// Components wait for their last writes, which a hung disk never completes. Disposing the host would wait too.
static async Task<bool> StopAsync(NodeHost host, Task status, Action<string> report)
{
    TimeSpan timeout = NodeHost.ShutdownDrainMax + ClusterNode.HandOverMax + NodeHost.ShutdownCloseMax;
    try
    {
        Task<bool> stopped = Task.Run(host.StopAsync);
        await Task.WhenAll(stopped, status).WaitAsync(timeout, TimeProvider.System);
        return await stopped;
    }
    catch (TimeoutException)
    {
        report($"The shutdown took over {(int)timeout.TotalSeconds} s and was aborted. Check the data disk.");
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
