using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Workers;

/// <summary>Runs a <see cref="ShopWorker"/>, and restarts it whenever it exits, as a supervisor does.</summary>
internal sealed class WorkerInstance : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly List<ChildProcess> _processes = [];
    private readonly Task _supervising;
    private bool _isStopped;

    /// <summary>The thread pool is that of two cores. A <paramref name="hasFixedPool"/> cannot be grown by the client.</summary>
    public WorkerInstance(string folder, string servers, bool ordersByKey = true, bool hasFixedPool = false)
    {
        string[] arguments =
            [typeof(ShopWorker).Assembly.Location, ShopWorker.Command, servers, ordersByKey ? "ordered" : ShopWorker.Unordered];
        Dictionary<string, string> environment = new()
        {
            ["DOTNET_PROCESSOR_COUNT"] = "2",
            ["DOTNET_ThreadPool_ForceMinWorkerThreads"] = hasFixedPool ? "2" : "0",
        };
        _processes.Add(Start());
        _supervising = SuperviseAsync(Start);

        ChildProcess Start() => ChildProcess.Start("dotnet", arguments, folder, environment);
    }

    public IReadOnlyList<HandlerCall> Calls
    {
        get
        {
            lock (_gate)
            {
                return [.. _processes.SelectMany(static process => process.Output.Text.Split('\n'))
                    .Where(static line => line.EndsWith("}}", StringComparison.Ordinal))
                    .Select(HandlerCall.Parse)];
            }
        }
    }

    public string Errors
    {
        get
        {
            lock (_gate)
            {
                return string.Concat(_processes.Select(static process => process.Errors.Text));
            }
        }
    }

    /// <summary>Ends the current process, which the supervisor then replaces.</summary>
    public void Replace(bool isGraceful)
    {
        lock (_gate)
        {
            try
            {
                _processes[^1].Send(isGraceful ? Signal.Terminate : Signal.Kill);
            }
            catch (InvalidOperationException)
            {
                // A handler has just crashed the process.
            }
        }
    }

    /// <summary>Ends the process permanently. <see cref="Calls"/> is then complete.</summary>
    public Task StopAsync()
    {
        lock (_gate)
        {
            _isStopped = true;
            _processes[^1].Kill();
        }

        return _supervising;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        foreach (ChildProcess process in _processes)
        {
            await process.DisposeAsync();
        }
    }

    private async Task SuperviseAsync(Func<ChildProcess> start)
    {
        while (true)
        {
            await _processes[^1].WaitForExitAsync(Wait.LongTimeout);
            lock (_gate)
            {
                if (_isStopped)
                {
                    return;
                }

                _processes.Add(start());
            }
        }
    }
}
