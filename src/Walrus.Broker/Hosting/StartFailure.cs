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
                "--journal-files is too high for this --journal-file-bytes: each journal file must have space for one bookkeeping record "
                    + "per other file. Lower --journal-files, or raise --journal-file-bytes.",
            IOException => exception.Message, // Kestrel's bind failures and file system errors.
            _ => null,
        };
        return line?.ReplaceLineEndings(" ").Trim();
    }
}
