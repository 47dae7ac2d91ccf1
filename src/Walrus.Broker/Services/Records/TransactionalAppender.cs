using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Kafka.Transactions;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>
/// The result of a transactional append. <c>Rejection</c> is the coordinator's error, or <c>None</c> if the coordinator did not reject it.
/// </summary>
internal readonly record struct TransactionalAppend(RoutedAppend Append, KafkaError Rejection = KafkaError.None);

/// <summary>
/// Appends transactional batches. A partition leader rejects a transaction's first batch until the coordinator has verified the transaction
/// (KIP-890). This class then gets the transaction's number from the coordinator and retries with it. Batches that arrive in the meantime
/// keep their order. Thread-safe.
/// </summary>
internal sealed class TransactionalAppender(ProduceService produce, Func<JoinTransaction, Task<TransactionResult>> join)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<JoinTransaction, Verification> _verifying = [];

    /// <summary>
    /// Appends a transactional batch through <see cref="ProduceService.AppendUnlessCutOffAsync"/>. With <paramref name="adds"/>, the
    /// coordinator adds the partition to the transaction if necessary (see <see cref="JoinTransaction"/>).
    /// </summary>
    public async Task<TransactionalAppend> AppendAsync(string transactionalId, PartitionId partition, BatchAppend append, bool adds)
    {
        ProducerStamp stamp = append.Batch.Producer!.Value;
        JoinTransaction request = new(
            transactionalId, new ProducerIdentity(stamp.Id.Value, stamp.Epoch.Value),
            new Participant(partition.Topic, partition.Number.Value), adds);

        // Copy the batch for a possible second attempt, because the connection reuses its buffer before the first attempt completes.
        byte[] copy = BytePool.Rent(append.Batch.Bytes.Length);
        append.Batch.Bytes.CopyTo(copy);
        _ = ReadyBatch.TryTrust(copy.AsMemory(0, append.Batch.Bytes.Length), out ReadyBatch kept);
        try
        {
            return !IsVerifying(request)
                && await produce.AppendUnlessCutOffAsync(partition, append) is { Outcome: not RoutingOutcome.Unverified } end
                ? new TransactionalAppend(end)
                : await VerifyAndAppendAsync(request, partition, append with { Batch = kept });
        }
        finally
        {
            BytePool.Return(copy);
        }
    }

    private bool IsVerifying(JoinTransaction request)
    {
        lock (_gate)
        {
            return _verifying.ContainsKey(request);
        }
    }

    private async Task<TransactionalAppend> VerifyAndAppendAsync(JoinTransaction request, PartitionId partition, BatchAppend append)
    {
        Verification verification;
        lock (_gate)
        {
            verification = _verifying.GetValueOrDefault(request) ?? (_verifying[request] = new Verification());
            verification.Batches++;
        }

        (KafkaError rejection, Task<RoutedAppend>? submitted) = await verification.Turn.RunAsync(async () =>
        {
            try
            {
                TransactionResult result = verification.Result ??= await join(request);
                return (result.Error, result.Error == KafkaError.None
                    ? produce.AppendUnlessCutOffAsync(partition, append with { Transaction = result.Number }).AsTask()
                    : null);
            }
            finally
            {
                lock (_gate)
                {
                    if (--verification.Batches == 0)
                    {
                        _ = _verifying.Remove(request);
                    }
                }
            }
        });
        return new TransactionalAppend(submitted is null ? new RoutedAppend(RoutingOutcome.Unavailable) : await submitted, rejection);
    }

    private sealed class Verification
    {
        public AsyncFifoLock Turn { get; } = new();

        public int Batches { get; set; }

        public TransactionResult? Result { get; set; }
    }
}
