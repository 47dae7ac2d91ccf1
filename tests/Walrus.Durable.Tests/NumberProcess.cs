using System.Diagnostics;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Durable.Tests;

/// <summary>This assembly's program.</summary>
internal static class NumberProcess
{
    /// <summary>Starts it, and waits for its first word.</summary>
    public static async Task<(Process Process, string Said)> StartAsync(string folder, params string[] arguments)
    {
        ProcessStartInfo start = BuiltProgram.StartInfo("dotnet", [typeof(NumberProcess).Assembly.Location, .. arguments], folder);
        (start.RedirectStandardError, start.StandardErrorEncoding) = (false, null);
        Process process = Process.Start(start)!;
        return (process,
            await process.StandardOutput.ReadLineAsync().WaitAsync(Wait.Timeout)
                ?? throw new InvalidOperationException("The program said nothing."));
    }

    /// <summary><c>kill -9</c>, and waits until it has gone.</summary>
    public static async Task KillAsync(Process process)
    {
        process.Kill();
        await process.WaitForExitAsync().WaitAsync(Wait.Timeout);
        process.Dispose();
    }
}
