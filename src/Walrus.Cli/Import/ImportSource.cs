using Walrus.Cli.Common;
using Walrus.Cli.Terminal;

namespace Walrus.Cli.Import;

/// <summary>The input stream of an import. Disposes a file but not standard input.</summary>
internal sealed class ImportSource : IAsyncDisposable
{
    /// <summary>The name that stands for standard input.</summary>
    public const string StandardInput = "-";

    private ImportSource(Stream stream, string name, SourceContent? content, bool isOwned)
    {
        Stream = stream;
        Name = name;
        Content = content;
        IsOwned = isOwned;
    }

    public Stream Stream { get; }

    /// <summary>The name shown in messages.</summary>
    public string Name { get; }

    /// <summary>The file's size and first bytes. Null for a pipe or device, which cannot be resumed.</summary>
    public SourceContent? Content { get; }

    private bool IsOwned { get; }

    /// <summary>Opens a file, or takes standard input for <c>-</c>.</summary>
    /// <exception cref="CliException">It cannot be opened.</exception>
    public static async Task<ImportSource> OpenAsync(string path, CliConsole console, CancellationToken cancellationToken)
    {
        if (path == StandardInput)
        {
            return new ImportSource(console.Input, "standard input", content: null, isOwned: false);
        }

        try
        {
            // Unbuffered: the line splitter reads large pieces itself.
            var stream = new FileStream(
                path,
                new FileStreamOptions
                {
                    Mode = FileMode.Open,
                    Access = FileAccess.Read,
                    Share = FileShare.ReadWrite | FileShare.Delete,
                    BufferSize = 0,
                });
            SourceContent? content = null;
            if (stream.CanSeek)
            {
                content = await LookAsync(stream, path, cancellationToken);
            }

            return new ImportSource(stream, path, content, isOwned: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            var reason = exception is FileNotFoundException or DirectoryNotFoundException
                ? "there is no such file"
                : Directory.Exists(path) ? "it is a directory" : exception.Message.ReplaceLineEndings(" ");
            throw new CliException(ExitCode.Usage, $"cannot read {path}: {reason}", exception);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => IsOwned ? Stream.DisposeAsync() : ValueTask.CompletedTask;

    private static async Task<SourceContent> LookAsync(FileStream stream, string path, CancellationToken cancellationToken)
    {
        var head = new byte[(int)Math.Min(Limits.ImportSourceHeadBytes, stream.Length)];
        var read = await stream.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, cancellationToken);
        stream.Position = 0;
        return new SourceContent(stream.Length, new DateTimeOffset(File.GetLastWriteTimeUtc(path), TimeSpan.Zero), head.AsMemory(0, read));
    }
}
