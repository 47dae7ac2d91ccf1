using System.Buffers;
using Walrus.Backup;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Mirroring.Clients;

/// <summary>Writes to a Walrus cluster.</summary>
/// <param name="admin">Sends every request but the appends.</param>
/// <param name="appends">Another client, because an admin request would stall the appends. The target owns it.</param>
/// <param name="time">The clock for retries.</param>
/// <param name="explain">Returns the message for a failed request.</param>
internal sealed class WalrusTarget(WalrusClient admin, WalrusClient appends, TimeProvider time, Func<WalrusException, string> explain)
    : IMirrorTarget, IAsyncDisposable
{
    private readonly BatchCompressor _compressor = new(level: 1);
    private Task _lastSent = Task.CompletedTask;

    public RetryingClient Admin { get; } = new(admin, time, TimeSpan.FromSeconds(20), static _ => { });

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

    public async Task<IReadOnlyList<GroupDetailDocument>> DescribeGroupsAsync(
        IReadOnlySet<string> topics, CancellationToken cancellationToken)
    {
        try
        {
            var listed = await Admin.RetryAsync(client => client.ListGroupsAsync(topic: null, cancellationToken), cancellationToken);
            var groups = new List<GroupDetailDocument>();
            foreach (var name in listed.Where(one => topics.Overlaps(one.Topics)).Select(static one => one.Group)
                .ToHashSet(StringComparer.Ordinal))
            {
                groups.AddRange(
                    await Admin.RetryAsync(client => client.DescribeGroupAsync(name, topic: null, cancellationToken), cancellationToken));
            }

            return groups;
        }
        catch (WalrusException failure)
        {
            throw Failed(failure);
        }
    }

    /// <summary>Compresses on the thread pool, while the caller reads the next records.</summary>
    public Task<bool> AppendAsync(PartitionKey partition, AppendCondition condition, byte[] batch, CancellationToken cancellationToken)
    {
        var topic = new TopicName(partition.Topic);
        var previous = _lastSent;
        var sent = Task.Run(SendAfterPreviousAsync, CancellationToken.None);
        _lastSent = sent;
        return IsStoredAsync(sent.Unwrap());

        async Task<Task> SendAfterPreviousAsync()
        {
            var frame = new ArrayBufferWriter<byte>();
            var scratch = ArrayPool<byte>.Shared.Rent(batch.Length);
            RequestWriter.WriteAppendAt(frame, topic, partition.Number, condition, _compressor.Compress(batch, scratch));
            ArrayPool<byte>.Shared.Return(scratch);
            await previous;
            return appends.AppendAsync(topic, frame.WrittenMemory, cancellationToken);
        }
    }

    public ValueTask DisposeAsync()
    {
        _compressor.Dispose();
        return appends.DisposeAsync();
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

    private MirrorException Failed(WalrusException failure) => new(explain(failure), failure)
    {
        IsPermanent = failure is ServerErrorException or LoginFailedException && !failure.IsTransient,
    };
}
