using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;
using Walrus.Broker.Telemetry;
using Walrus.Testing;

namespace Walrus.Node.Tests.Logging;

public sealed class FileLoggerTests
{
    [Fact]
    public async Task LogFile_ThatWasCopiedAndTruncated_GoesOnAtItsBeginning()
    {
        using TempDirectory directory = new();
        string path = directory.File("walrus.log");
        using FileLoggerProvider provider = new(FileLoggerProvider.Open(path), new PlainFormatter());
        ILogger log = provider.CreateLogger("any");
        Write(log, "before");

        await using (FileStream rotated = new(path, FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite))
        {
        }

        Write(log, "after");

        (await ReadAsync(path)).ShouldBe("after\n");
    }

    [Fact]
    public async Task LogFile_ThatWasMovedAway_GoesOnInANewOneOnceItIsReopened()
    {
        using TempDirectory directory = new();
        string path = directory.File("walrus.log");
        using FileLoggerProvider provider = new(FileLoggerProvider.Open(path), new PlainFormatter());
        ILogger log = provider.CreateLogger("any");
        Write(log, "before");
        File.Move(path, path + ".1");
        Write(log, "meanwhile");

        provider.Reopen();
        Write(log, "after");

        (await ReadAsync(path + ".1")).ShouldBe("before\nmeanwhile\n");
        (await ReadAsync(path)).ShouldBe("after\n");
    }

    private static void Write(ILogger log, string line) => log.Log(LogLevel.Information, default, line, null, static (text, _) => text);

    private static async Task<string> ReadAsync(string path)
    {
        using StreamReader reader = new(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return await reader.ReadToEndAsync();
    }

    private sealed class PlainFormatter() : ConsoleFormatter("plain")
    {
        public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter) =>
            textWriter.Write($"{logEntry.Formatter(logEntry.State, logEntry.Exception)}\n");
    }
}
