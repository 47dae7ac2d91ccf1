using System.Buffers;
using System.IO.Pipelines;

namespace Walrus.Cli.Import;

/// <summary>The first bytes of an input, from which its form is decided.</summary>
/// <param name="Bytes">The bytes that have arrived.</param>
/// <param name="IsWhole">True if they are the whole input.</param>
/// <param name="IsFinal">True if the head will not grow, because it is whole or has reached its limit.</param>
internal readonly record struct InputHead(ReadOnlyMemory<byte> Bytes, bool IsWhole, bool IsFinal)
{
    public static PipeReader OpenReader(Stream input) =>
        PipeReader.Create(input, new StreamPipeReaderOptions(bufferSize: LineSplitter.ReadBytes, leaveOpen: true));

    /// <summary>Reads without consuming until <paramref name="decide"/> returns a value, which it must for a final head.</summary>
    public static async Task<T> PeekAsync<T>(
        PipeReader input, int bytesMax, Func<InputHead, T?> decide, CancellationToken cancellationToken)
        where T : struct
    {
        while (true)
        {
            // A read from standard input cannot be cancelled on Linux, so cancel only the wait for it.
            var read = await input.ReadAsync(cancellationToken).AsTask().WaitAsync(cancellationToken);
            var head = new InputHead(read.Buffer.ToArray(), read.IsCompleted, read.IsCompleted || read.Buffer.Length > bytesMax);
            if (decide(head) is { } decision)
            {
                input.AdvanceTo(read.Buffer.Start);
                return decision;
            }

            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }
}
