using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Cli.Terminal;

/// <summary>The process's own streams and environment. Used by the composition root only.</summary>
internal static class StandardStreams
{
    private const int OutputDescriptor = 1;
    private const int WidthDefault = 80;

    private static string? Home => Environment.GetEnvironmentVariable("HOME") is { Length: > 0 } home ? home
        : OperatingSystem.IsWindows() ? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile)
        : null;

    /// <summary>The console of this process.</summary>
    public static CliConsole Open()
    {
        var input = OperatingSystem.IsWindows() && !Console.IsInputRedirected ? WindowsConsole.OpenInput() : Console.OpenStandardInput();
        var errorStream = OperatingSystem.IsWindows() && !Console.IsErrorRedirected
            ? WindowsConsole.OpenOutput(Console.OpenStandardError)
            : Console.OpenStandardError();
        var error = new StreamWriter(errorStream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { AutoFlush = true };
        return new CliConsole(input, new ByteOutput(OpenOutput()) { IsPipe = OutputPipe.Exists() }, error, ReadFacts());
    }

    /// <summary>The shell's history file.</summary>
    public static string? HistoryPath() => ShellHistory.PathFrom(Environment.GetEnvironmentVariable("XDG_STATE_HOME"), Home);

    /// <summary>Prompts for a password without echoing it. Returns null if standard input is redirected.</summary>
    public static string? AskSecret(string question)
    {
        if (Console.IsInputRedirected)
        {
            return null;
        }

        Console.Error.Write(question);
        var typed = new StringBuilder();
        while (Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter } key)
        {
            if (key.Key == ConsoleKey.Backspace)
            {
                typed.Length = Math.Max(0, typed.Length - 1);
            }
            else if (key.KeyChar != '\0')
            {
                typed.Append(key.KeyChar);
            }
        }

        Console.Error.WriteLine();
        return typed.ToString();
    }

    public static SavedAddresses Addresses() => new(
        SavedAddresses.PathFrom(Environment.GetEnvironmentVariable("XDG_CONFIG_HOME"), Home),
        Environment.GetEnvironmentVariable("WALRUS_ADDR") is { Length: > 0 } address ? address : null,
        Environment.GetEnvironmentVariable("WALRUS_STATUS_FILE"));

    // The console stream ignores a closed pipe, so `export | head` would never stop early. FileStream reports a closed pipe, but it tracks
    // its own file position, which breaks a redirection to a file that other writers share. So use FileStream only for unseekable output.
    private static Stream OpenOutput()
    {
        if (OperatingSystem.IsWindows() && !Console.IsOutputRedirected)
        {
            return WindowsConsole.OpenOutput(Console.OpenStandardOutput);
        }

        var handle = new SafeFileHandle(OperatingSystem.IsWindows() ? WindowsConsole.OutputHandle : OutputDescriptor, ownsHandle: false);
        var stream = handle.IsInvalid ? Stream.Null : new FileStream(handle, FileAccess.Write, bufferSize: 0);
        return stream.CanSeek ? Console.OpenStandardOutput() : stream;
    }

    private static TerminalCapabilities ReadFacts()
    {
        var noColour = !string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"))
            || Environment.GetEnvironmentVariable("TERM") is "dumb";
        return new TerminalCapabilities(
            InputIsTerminal: !Console.IsInputRedirected,
            OutputIsTerminal: !Console.IsOutputRedirected,
            ErrorIsTerminal: !Console.IsErrorRedirected,
            ColoursAllowed: !noColour,
            Width: Console.IsOutputRedirected && Console.IsErrorRedirected ? WidthDefault : WindowWidth());
    }

    private static int WindowWidth()
    {
        try
        {
            return Console.WindowWidth > 0 ? Console.WindowWidth : WidthDefault;
        }
        catch (IOException)
        {
            return WidthDefault;
        }
    }
}
