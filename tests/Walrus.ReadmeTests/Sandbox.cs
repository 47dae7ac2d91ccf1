using System.Diagnostics;
using System.Runtime.Versioning;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

// The tour is bash, and the wrappers below are shell scripts.
[assembly: SupportedOSPlatform("linux")]

namespace Walrus.ReadmeTests;

/// <summary>
/// A folder like a fresh clone after make build: out/walrus and out/walrus-cli run the executables of this build, on free ports instead of
/// the default ones, and with a CLI timeout that suits a busy machine. Nothing else differs from what a reader of the README has.
/// </summary>
internal sealed class Sandbox : IDisposable
{
    private static readonly TimeSpan PatienceMax = TimeSpan.FromMinutes(15);

    public Sandbox()
    {
        Folder = Directory.CreateTempSubdirectory("walrus-readme-").FullName;
        ClientPort = FreePorts.Next();
        Directory.CreateDirectory(Path.Combine(Folder, "out"));
        Wrap("walrus", "src/Walrus.Node", $"--client-port {ClientPort} --http-port {FreePorts.Next()} --raft-port 0");
        Wrap("walrus-cli", "src/Walrus.Cli", $"--addr {ClientAddress} --timeout 1m");
    }

    /// <summary>The working folder of everything that runs here. Removed with the sandbox.</summary>
    public string Folder { get; }

    /// <summary>Where out/walrus listens.</summary>
    public int ClientPort { get; }

    /// <summary>The address of the broker.</summary>
    public string ClientAddress => $"127.0.0.1:{ClientPort}";

    /// <summary>Runs a program here to its end; one that takes minutes is ended with all its children.</summary>
    /// <exception cref="TimeoutException">It did not end; the message holds what it printed.</exception>
    public async Task<Finished> RunAsync(string program, params string[] arguments)
    {
        using Process process = Start(program, arguments);
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        Task<string> errors = process.StandardError.ReadToEndAsync();
        process.StandardInput.Close();
        try
        {
            await process.WaitForExitAsync().WaitAsync(PatienceMax);
        }
        catch (TimeoutException timeout)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{program} did not end.\n{Head(await output)}\n{Head(await errors)}", timeout);
        }

        return new Finished(process.ExitCode, await output, await errors);
    }

    /// <summary>Starts a program here; the caller ends it.</summary>
    public Process Start(string program, params string[] arguments)
    {
        return Process.Start(BuiltProgram.StartInfo(program, arguments, Folder))
            ?? throw new InvalidOperationException($"{program} did not start.");
    }

    /// <summary>Starts out/walrus and waits until it is ready.</summary>
    public async Task<ChildProcess> StartBrokerAsync()
    {
        ChildProcess broker = ChildProcess.Start("/bin/sh", ["out/walrus"], Folder);
        try
        {
            _ = await broker.Output.FindAsync(static line => line.StartsWith("walrus ready ", StringComparison.Ordinal));
            return broker;
        }
        catch
        {
            await broker.DisposeAsync();
            throw;
        }
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);

    private static string Head(string text) => text.Length <= 2000 ? text : text[..2000] + " [...]";

    /// <summary>A script that turns into the real executable, so that $! and signals mean the real one.</summary>
    private void Wrap(string name, string project, string flags)
    {
        string path = Path.Combine(Folder, "out", name);
        File.WriteAllText(path, $"#!/bin/sh\nexec '{BuiltProgram.PathOf(project, name)}' {flags} \"$@\"\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }
}
