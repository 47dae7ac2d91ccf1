using System.Buffers;
using System.Collections.Concurrent;
using Walrus.Cli.Backup;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Mirroring;
using Walrus.Protocol;
using ZstdSharp;

namespace Walrus.Cli.Mirror;

/// <summary>Writes to the cluster of <c>--addr</c>. Appends have their own connection, because an admin request would stall them.</summary>
internal sealed class WalrusTarget(CommandSession session) : IMirrorTarget, IAsyncDisposable
{
    private const byte ZstdAttribute = 4;

    private readonly WalrusClient _appends = session.NewClient();
    private readonly ConcurrentBag<Compressor> _compressors = [];
    private Task _lastSent = Task.CompletedTask;

    public RetryingClient Admin { get; } = new(session.Client, session.Time, TimeSpan.FromSeconds(20), static _ => { });

    public async Task<byte[]> SendAsync(MirrorRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await Admin.RetryAsync(client => client.AdminAsync(request, cancellationToken), cancellationToken);
        }
        catch (WalrusException failure)
        {
            throw Failed(failure);
        }
    }

    /// <summary>Compresses on the thread pool, while the caller reads the next records.</summary>
    public Task<bool> AppendAsync(PartitionKey partition, AppendCondition condition, byte[] batch, CancellationToken cancellationToken)
    {
        var (topic, previous) = (new TopicName(partition.Topic), _lastSent);
        var sent = Task.Run(SendAfterPreviousAsync, CancellationToken.None);
        _lastSent = sent;
        return IsStoredAsync(sent.Unwrap());

        async Task<Task> SendAfterPreviousAsync()
        {
            var (frame, scratch) = (new ArrayBufferWriter<byte>(), ArrayPool<byte>.Shared.Rent(batch.Length));
            RequestWriter.WriteAppendAt(frame, topic, partition.Number, condition, Compress(batch, scratch));
            ArrayPool<byte>.Shared.Return(scratch);
            await previous;
            return _appends.AppendAsync(topic, frame.WrittenMemory, cancellationToken);
        }
    }

    public ValueTask DisposeAsync()
    {
        foreach (var compressor in _compressors)
        {
            compressor.Dispose();
        }

        return _appends.DisposeAsync();
    }

    private async Task<bool> IsStoredAsync(Task append)
    {
        try
        {
            await append;
            return true;
        }
        catch (WalrusException failure)
        {
            return failure is ServerErrorException { Code: ServerErrorCode.ConditionFailed } ? false : throw Failed(failure);
        }
    }

    private MirrorException Failed(WalrusException failure) => new(
        failure is ServerErrorException or LoginFailedException
            ? $"the target responded: {FailureText.Describe(failure, session.Settings.Address)?.Message}"
            : $"cannot reach the target at {session.Settings.Address}: {FailureText.Cause(failure)}",
        failure);

    /// <summary>Returns the batch itself unless zstd saves a tenth of its records. The target decompresses it for consumers.</summary>
    private ReadOnlySpan<byte> Compress(byte[] batch, Span<byte> result)
    {
        const int header = RecordBatchWriter.HeaderBytes;
        var compressor = _compressors.TryTake(out var idle) ? idle : new Compressor(level: 1);
        var isSmaller = compressor.TryWrap(batch.AsSpan(header), result.Slice(header, (batch.Length - header) * 9 / 10), out var written);
        _compressors.Add(compressor);
        if (!isSmaller)
        {
            return batch;
        }

        result = result[..(header + written)];
        batch.AsSpan(0, header).CopyTo(result);
        result[RecordBatchWriter.ChecksumFrom + 1] |= ZstdAttribute;
        RecordBatchWriter.Seal(result);
        return result;
    }
}
