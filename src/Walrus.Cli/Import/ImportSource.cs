using Walrus.Cli.Common;
using Walrus.Cli.Terminal;

namespace Walrus.Cli.Import;

/// <summary>The input stream of an import. Disposes a file but not standard input.</summary>
internal sealed class ImportSource : IAsyncDisposable
{
    /// <summary>The name that stands for standard input.</summary>
    public const string StandardInput = "-";

    private readonly Stream? _owned;

    private ImportSource(Stream stream, string name, SourceContent? content, bool isOwned)
    {
        Stream = stream;
        Name = name;
        Content = content;
        _owned = isOwned ? stream : null;
    }

    public Stream Stream { get; private set; }

    /// <summary>The name shown in messages.</summary>
    public string Name { get; }

    /// <summary>The file's size and first bytes. Null for a pipe or device, which cannot be resumed.</summary>
    public SourceContent? Content { get; }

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

    /// <summary>Reads the first line or more. <see cref="Stream"/> then still begins at the first byte.</summary>
    public async Task<SourceForm> FindFormAsync(bool findsJson, int bytesMax, CancellationToken cancellationToken)
    {
        var reader = InputHead.OpenReader(Stream);
        var form = await InputHead.PeekAsync(reader, bytesMax, head => SourceForm.Find(head, findsJson), cancellationToken);
        if (Content is null)
        {
            Stream = reader.AsStream();
        }
        else
        {
            await reader.CompleteAsync();
            Stream.Position = 0;
        }

        return form;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _owned?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static async Task<SourceContent> LookAsync(FileStream stream, string path, CancellationToken cancellationToken)
    {
        var head = new byte[(int)Math.Min(SourceIdentity.SourceHeadBytes, stream.Length)];
        var read = await stream.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, cancellationToken);
        stream.Position = 0;
        return new SourceContent(stream.Length, new DateTimeOffset(File.GetLastWriteTimeUtc(path), TimeSpan.Zero), head.AsMemory(0, read));
    }
}
