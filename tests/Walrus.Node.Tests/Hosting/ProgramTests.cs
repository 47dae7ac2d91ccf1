using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Node.Tests.Hosting;

/// <summary>The executable as a process: what it prints where, and its exit codes.</summary>
public sealed class ProgramTests
{
    [Theory]
    [InlineData("--client-port", "x")]
    [InlineData("--join", "127.0.0.1")]
    [InlineData("--nonsense", "1")]
    public async Task Run_UsageError_EndsWithTwoAndOneLineOnStderr(string flag, string value)
    {
        (int code, string output, string error) = await RunToEndAsync(flag, value);

        code.ShouldBe(2);
        output.ShouldBeEmpty();
        error.TrimEnd('\n').ShouldNotContain('\n');
        error.ShouldStartWith("walrus: ");
        error.ShouldContain(flag);
    }

    [Fact]
    public async Task Run_Version_PrintsItOnStdout()
    {
        (int code, string output, string error) = await RunToEndAsync("--version");

        code.ShouldBe(0);
        output.ShouldStartWith("walrus 0.");
        error.ShouldBeEmpty();
    }

    [Fact]
    public async Task Run_StoreThatCannotBeOpened_EndsWithOneAndNoStackTrace()
    {
        using TempDirectory directory = new();
        await File.WriteAllTextAsync(directory.File("data"), "a file");

        (int code, string output, string error) = await RunToEndAsync(
            "--data-dir", directory.File("data"), "--client-port", "0", "--raft-port", "0", "--no-http");

        code.ShouldBe(1);
        output.ShouldBeEmpty();
        error.Split('\n').Count(line => line.StartsWith("walrus: ", StringComparison.Ordinal)).ShouldBe(1);
        error.ShouldNotContain("   at ");
    }

    [Theory]
    [InlineData("TERM")]
    [InlineData("INT")]
    [SupportedOSPlatform("linux")]
    public async Task Run_Signal_AnswersWhatIsInFlightAndEndsWithZero(string signal)
    {
        using TempDirectory directory = new();
        using Process process = Start(
            "--data-dir",
            directory.File("data"),
            "--client-port",
            "0",
            "--raft-port",
            "0",
            "--http-port",
            "0",
            "--journal-file-bytes",
            "65536",
            "--journal-files",
            "2");
        string ready = (await process.StandardOutput.ReadLineAsync().Soon())!;
        Task<string> error = process.StandardError.ReadToEndAsync();
        ready.ShouldStartWith("walrus ready client=127.0.0.1:");
        ready.ShouldContain(" http=127.0.0.1:");
        int port = int.Parse(ready.Split(' ')[2].Split(':')[1], CultureInfo.InvariantCulture);
        using RawConnection client = await RawConnection.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port));
        (await client.AskAsync("PUT logs x")).ShouldBe("OK");

        await SendAsync(signal, process.Id);
        await process.WaitForExitAsync().Soon();

        process.ExitCode.ShouldBe(0, await error);
        (await client.IsClosedByNodeAsync()).ShouldBeTrue();
        (await error).ShouldNotContain("   at ");
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task Run_FatalErrorWithALogFile_EndsWithOneAndTheCauseOnStderr()
    {
        using TempDirectory directory = new();
        using TempDirectory logs = new();
        using Process process = Start([.. Small(directory), "--log-file", logs.File("walrus.log")]);
        Task<string> error = process.StandardError.ReadToEndAsync();
        (await process.StandardOutput.ReadLineAsync().Soon())!.ShouldStartWith("walrus ready");

        Directory.Delete(directory.File("data"), recursive: true);
        await process.WaitForExitAsync().Soon();

        process.ExitCode.ShouldBe(1);
        (await error).TrimEnd().Split('\n')[^1].ShouldMention("walrus:", directory.File("data"));
    }

    [Fact]
    public async Task Run_PortForNodesTaken_EndsWithOneAndOneLineThatNamesIt()
    {
        using TempDirectory directory = new();
        using Socket taken = new(SocketType.Stream, ProtocolType.Tcp);
        taken.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        taken.Listen();
        string port = ((IPEndPoint)taken.LocalEndPoint!).Port.ToString(CultureInfo.InvariantCulture);

        (int code, string output, string error) =
            await RunToEndAsync("--data-dir", directory.File("data"), "--client-port", "0", "--raft-port", port, "--no-http");

        code.ShouldBe(1);
        output.ShouldBeEmpty();
        error.ShouldMention("walrus: --raft-port", "listen", $"127.0.0.1:{port}");
        error.ShouldNotContain("   at ");
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task Run_ByAServiceManager_TellsItWhenTheNodeServesAndWhenItStops()
    {
        using TempDirectory directory = new();
        using Socket manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        manager.Bind(new UnixDomainSocketEndPoint(directory.File("notify")));
        using Process process = Start(
            "env",
            [
                $"NOTIFY_SOCKET={directory.File("notify")}",
                "dotnet",
                Path.Combine(AppContext.BaseDirectory, "walrus.dll"),
                .. Small(directory),
            ]);
        _ = process.StandardError.ReadToEndAsync();
        byte[] told = new byte[100];

        int length = await manager.ReceiveAsync(told).Soon();
        Encoding.ASCII.GetString(told, 0, length).ShouldBe("READY=1");
        (await process.StandardOutput.ReadLineAsync().Soon())!.ShouldStartWith("walrus ready");

        await SendAsync("TERM", process.Id);
        length = await manager.ReceiveAsync(told).Soon();
        Encoding.ASCII.GetString(told, 0, length).ShouldBe("STOPPING=1");
        await process.WaitForExitAsync().Soon();
        process.ExitCode.ShouldBe(0);
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task Run_HangUpWithoutATerminal_GoesOnInANewLogFile()
    {
        using TempDirectory directory = new();
        string log = directory.File("walrus.log");
        using Process process = Start([.. Small(directory), "--log-file", log]);
        _ = process.StandardError.ReadToEndAsync();
        (await process.StandardOutput.ReadLineAsync().Soon())!.ShouldStartWith("walrus ready");
        File.Move(log, log + ".1");

        await SendAsync("HUP", process.Id);

        await Wait.UntilAsync(() => File.Exists(log) && File.ReadAllText(log).Contains("SIGHUP", StringComparison.Ordinal));
        await SendAsync("TERM", process.Id);
        await process.WaitForExitAsync().Soon();
        process.ExitCode.ShouldBe(0);
        (await File.ReadAllTextAsync(log)).ShouldContain("Store closed");
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task Run_HangUpOfItsTerminal_ClosesTheStoreAndEndsWithZero()
    {
        if (!OperatingSystem.IsLinux())
        {
            return; // Other systems' script takes its command in another way.
        }

        using TempDirectory directory = new();
        string log = directory.File("walrus.log");
        string command = string.Join(
            ' ', ["exec", "dotnet", $"'{AppContext.BaseDirectory}walrus.dll'", .. Small(directory), "--log-file", log]);
        using Process terminal = Start("script", ["--quiet", "--return", "--command", $"echo $$; {command}", "/dev/null"]);
        int broker = int.Parse((await terminal.StandardOutput.ReadLineAsync().Soon())!, CultureInfo.InvariantCulture);
        Task<string> rest = terminal.StandardOutput.ReadToEndAsync();
        await Wait.UntilAsync(() => File.Exists(log) && File.ReadAllText(log).Contains("Ready: ", StringComparison.Ordinal));

        await SendAsync("HUP", broker);

        await terminal.WaitForExitAsync().Soon();
        terminal.ExitCode.ShouldBe(0, await rest);
        (await File.ReadAllTextAsync(log)).ShouldContain("Store closed");
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task Run_MoreConnectionsThanFileDescriptors_RefusesInWordsAndGoesOn()
    {
        if (!OperatingSystem.IsLinux())
        {
            return; // Only Linux tells a process its limit in a file.
        }

        using TempDirectory directory = new();
        string command =
            string.Join(' ', ["ulimit -n 400; exec dotnet", $"'{AppContext.BaseDirectory}walrus.dll'", .. Small(directory)]);
        using Process process = Start("sh", ["-c", command]);
        Task<string> error = process.StandardError.ReadToEndAsync();
        string ready = (await process.StandardOutput.ReadLineAsync().Soon())!;
        int port = int.Parse(ready.Split(' ')[2].Split(':')[1], CultureInfo.InvariantCulture);
        IPEndPoint address = new(IPAddress.Loopback, port);
        List<RawConnection> open = [await RawConnection.ConnectAsync(address)];
        (await open[0].AskAsync("PUT logs first")).ShouldBe("OK");

        string? answer = "OK";
        while (answer == "OK" && open.Count < 400)
        {
            open.Add(await RawConnection.ConnectAsync(address));
            answer = await open[^1].AskAsync("PUT logs more");
        }

        answer.ShouldBeError(ServerErrorCode.TooManyConnections);
        (await open[0].AskAsync("GET logs")).ShouldBe("OK first");
        open.ForEach(connection => connection.Dispose());
        await Wait.UntilAsync(async () =>
        {
            using RawConnection later = await RawConnection.ConnectAsync(address);
            return await later.AskAsync("GET logs") == "OK more";
        });
        await SendAsync("TERM", process.Id);
        await process.WaitForExitAsync().Soon();
        process.ExitCode.ShouldBe(0, await error);
    }

    private static string[] Small(TempDirectory directory) =>
        [
            "--data-dir", directory.File("data"), "--client-port", "0", "--raft-port", "0", "--no-http", "--journal-file-bytes", "65536",
            "--journal-files", "2",
        ];

    private static Task<ProcessExitStatus> SendAsync(string signal, int process) =>
        Process.RunAsync("kill", [$"-{signal}", $"{process}"]).Soon();

    private static Process Start(params string[] args) => Start("dotnet", [Path.Combine(AppContext.BaseDirectory, "walrus.dll"), .. args]);

    private static Process Start(string program, string[] args)
    {
        ProcessStartInfo start = new(program, args)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // Of some other program; must not move our listeners.
        start.Environment["ASPNETCORE_URLS"] = "http://127.0.0.1:1";
        start.Environment["DOTNET_URLS"] = "http://127.0.0.1:1";
        return Process.Start(start.EndingWithParent())!;
    }

    private static async Task<(int Code, string Output, string Error)> RunToEndAsync(params string[] args)
    {
        using Process process = Start(args);
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        Task<string> error = process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync().Soon();
        return (process.ExitCode, await output, await error);
    }
}
