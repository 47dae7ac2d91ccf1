using System.Diagnostics;
using Walrus.Testing.Assertions;
using Walrus.Testing.Programs;

namespace Walrus.Testing.Processes;

/// <summary>A child process. Disposing it sends SIGKILL if it still runs, and waits for its exit.</summary>
public sealed class ChildProcess : IAsyncDisposable
{
    private readonly Process _process;

    private ChildProcess(Process process)
    {
        _process = process;
        Id = process.Id;
        Output = new ProcessLines(process.StandardOutput);
        Errors = new ProcessLines(process.StandardError);
        process.StandardInput.Close();
    }

    /// <summary>The process ID.</summary>
    public int Id { get; }

    /// <summary>Its standard output.</summary>
    public ProcessLines Output { get; }

    /// <summary>Its standard error.</summary>
    public ProcessLines Errors { get; }

    /// <summary>Starts a program with <paramref name="home"/> as its home and working directory.</summary>
    public static ChildProcess Start(
        string program, IEnumerable<string> arguments, string home, IReadOnlyDictionary<string, string>? environment = null)
    {
        ProcessStartInfo start = BuiltProgram.StartInfo(program, arguments, home);
        foreach ((string variable, string value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[variable] = value;
        }

        return new ChildProcess(Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start."));
    }

    /// <summary>Sends SIGKILL. The process runs no more code, but may take a moment to exit.</summary>
    public void Kill() => _process.Kill();

    /// <summary>Sends a signal that the process may handle.</summary>
    public void Send(Signal signal) => Signals.Send(Id, signal);

    /// <summary>Waits for the exit and for all output, and returns the exit code.</summary>
    public async Task<int> WaitForExitAsync(TimeSpan? patience = null)
    {
        try
        {
            await _process.WaitForExitAsync().WaitAsync(patience ?? Wait.Timeout);
        }
        catch (TimeoutException timeout)
        {
            _process.Kill();
            throw new TimeoutException($"Process {Id} did not exit. It printed:\n{Output.Text}\n{Errors.Text}", timeout);
        }

        await Output.Ended;
        await Errors.Ended;
        return _process.ExitCode;
    }

    /// <summary>Like <see cref="WaitForExitAsync"/>, but also returns the output.</summary>
    public async Task<Finished> FinishAsync(TimeSpan? patience = null)
    {
        int code = await WaitForExitAsync(patience);
        return new Finished(code, Output.Text, Errors.Text);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await WaitForExitAsync();
        _process.Dispose();
    }
}
