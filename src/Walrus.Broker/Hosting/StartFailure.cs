using System.Net.Sockets;
using Walrus.Broker.Configuration;
using Walrus.Storage;

namespace Walrus.Broker.Hosting;

/// <summary>Separates environment errors at startup, which are printed as one line, from bugs, which need a stack trace.</summary>
internal static class StartFailure
{
    /// <summary>Returns the message to print, or null if the exception indicates a bug.</summary>
    public static string? Describe(Exception exception)
    {
        string? line = exception switch
        {
            NodeStartException or StorageException => exception.Message,
            UnauthorizedAccessException => $"Not permitted: {exception.Message}",
            SocketException socket => $"Cannot listen: {socket.Message}.",
            ArgumentOutOfRangeException { ParamName: nameof(LogOptions.JournalFilesMax) } =>
                "--journal-files: too many for this file size, because each journal file reserves space for every other file. "
                    + "Use fewer files, or a larger --journal-file-bytes.",
            IOException => exception.Message, // Kestrel's bind failures and file system errors.
            _ => null,
        };
        return line?.ReplaceLineEndings(" ").Trim();
    }
}
