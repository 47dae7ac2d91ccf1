using System.Diagnostics;
using Walrus.Testing.Assertions;

namespace Walrus.Testing.Programs;

/// <summary>Runs the program <c>walrus-cli</c>.</summary>
public static class WalrusCli
{
    /// <summary>Runs one command with its input. A test project may replace it before its first test.</summary>
    public static Func<ReadOnlyMemory<byte>, string[], Task<(int Code, string Output, string Errors)>> Launcher { get; set; } = StartAsync;

    /// <summary>Returns the output. Fails the test unless the exit code is 0.</summary>
    public static Task<string> RunAsync(params IEnumerable<string> arguments) => RunAsync(default, arguments);

    /// <summary>Returns the output for <paramref name="input"/> on standard input. Fails the test unless the exit code is 0.</summary>
    public static async Task<string> RunAsync(ReadOnlyMemory<byte> input, IEnumerable<string> arguments)
    {
        (int code, string output, string errors) = await EndAsync(input, arguments);
        return code == 0 ? output : throw new InvalidOperationException($"walrus-cli exited with {code}: {errors}");
    }

    /// <summary>Returns the error message, without the program's name. Fails the test if the exit code is 0.</summary>
    public static async Task<string> FailAsync(params IEnumerable<string> arguments)
    {
        (int code, _, string errors) = await EndAsync(default, arguments);
        return code != 0
            ? errors.TrimEnd().Replace("walrus-cli: ", "", StringComparison.Ordinal)
            : throw new InvalidOperationException("walrus-cli was expected to fail, but exited with 0.");
    }

    /// <summary>Returns what it writes to standard error.</summary>
    public static async Task<string> NotesAsync(params IEnumerable<string> arguments) => (await EndAsync(default, arguments)).Errors;

    /// <summary>Returns the exit code and both outputs.</summary>
    public static Task<(int Code, string Output, string Errors)> EndAsync(ReadOnlyMemory<byte> input, IEnumerable<string> arguments)
    {
        // On a busy machine, a TLS handshake and a login can take longer than the CLI's default connect timeout.
        string[] all = [.. arguments];
        all = all.Contains("--addr") && !all.Contains("--timeout") ? ["--timeout", "1m", .. all] : all;
        return Launcher(input, all).WaitAsync(Wait.LongTimeout);
    }

    private static async Task<(int Code, string Output, string Errors)> StartAsync(ReadOnlyMemory<byte> input, string[] all)
    {
        using Process process =
            Process.Start(BuiltProgram.StartInfo(BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"), all, Path.GetTempPath()))!;
        await process.StandardInput.BaseStream.WriteAsync(input);
        process.StandardInput.Close();
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync().WaitAsync(Wait.Timeout);
        return (process.ExitCode, output, await errors);
    }
}
