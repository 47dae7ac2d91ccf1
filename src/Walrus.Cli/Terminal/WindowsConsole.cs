using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;

namespace Walrus.Cli.Terminal;

/// <summary>
/// Connects the CLI's UTF-8 streams to the Windows console through its UTF-16 functions. Changing the code page instead would also affect
/// the other programs in that console.
/// </summary>
[SupportedOSPlatform("windows")]
internal static class WindowsConsole
{
    private const int StandardOutput = -11;

    public static nint OutputHandle => GetStdHandle(StandardOutput);

    /// <summary>Opens standard input, which must not be redirected.</summary>
    public static Stream OpenInput()
    {
        Console.InputEncoding = Encoding.Unicode;
        return AsUtf8(Console.OpenStandardInput());
    }

    /// <summary>Opens standard output or standard error, which must not be redirected.</summary>
    public static Stream OpenOutput(Func<Stream> open)
    {
        Console.OutputEncoding = Encoding.Unicode;
        return AsUtf8(open());
    }

    private static Stream AsUtf8(Stream console) => Encoding.CreateTranscodingStream(console, Encoding.Unicode, Encoding.UTF8);

    [DllImport("kernel32")]
    private static extern nint GetStdHandle(int stream);
}
