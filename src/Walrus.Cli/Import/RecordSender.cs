using System.Threading.Channels;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Client.Producing;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>Sends records with an idempotent producer while the input is still being read, and reports them in input order.</summary>
internal sealed class RecordSender(CommandSession session, string topic, TimeSpan retryFor, int frameBytesMax) : IAsyncDisposable
{
    private readonly Channel<SentRecord> _inFlight = Channel.CreateBounded<SentRecord>(Limits.ImportWindowLines);
    private WalrusProducer? _producer;

    /// <summary>The number of acknowledged records. Without <see cref="Rejected"/>, they are the first ones of the input.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>The total input size, in bytes, of the records that were sent.</summary>
    public long Bytes { get; private set; }

    /// <summary>True if a failure occurred and records after the acknowledged ones may also have been stored.</summary>
    public bool MayHaveStoredMore { get; private set; }

    /// <summary>Whether to add partitions to the topic when a record specifies a partition that does not exist.</summary>
    public bool AddsPartitions { get; init; }

    /// <summary>Receives the lines of invalid records, and lets the others continue. If null, the first one ends the sending.</summary>
    public RejectedLines? Rejected { get; init; }

    /// <summary>Sends all records. If it cannot continue, it waits for the earlier ones and then throws.</summary>
    /// <param name="records">The input.</param>
    /// <param name="state">The topic's state.</param>
    /// <param name="report">Receives each acknowledgement, and whether further ones are already pending.</param>
    /// <param name="cancellationToken">Stops sending. Records in flight may still be stored.</param>
    public async Task SendAsync(
        Func<CancellationToken, IAsyncEnumerable<InputRecord>> records,
        TopicState state,
        Func<ProducedEntry, bool, ValueTask> report,
        CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var sending = PutAllAsync(records(stop.Token), state, stop.Token);
        try
        {
            MayHaveStoredMore = true;
            await foreach (var sent in _inFlight.Reader.ReadAllAsync(cancellationToken))
            {
                var stored = await WaitAsync(sent, cancellationToken);
                if (stored is { } produced)
                {
                    Acknowledged++;
                    await report(produced, _inFlight.Reader.Count > 0);
                }
            }

            cancellationToken.ThrowIfCancellationRequested();
            MayHaveStoredMore = false;
        }
        catch
        {
            await stop.CancelAsync();
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        await sending;
    }

    /// <summary>
    /// Maps a failure to an exit code and a message that includes the import's progress. Returns null for an unexpected exception.
    /// </summary>
    public (ExitCode Code, string Message)? Explain(Exception exception, Func<long, string> progress)
    {
        var failure = exception is OperationCanceledException
            ? (ExitCode.Interrupted, "interrupted")
            : FailureText.Describe(exception, session.Settings.Address);
        var uncertain = MayHaveStoredMore ? "; some later records may also have been stored" : "";
        return failure is var (code, message) ? (code, $"{message}; {progress(Acknowledged)}{uncertain}") : null;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _producer?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Returns null for an invalid record that does not end the sending.</summary>
    private async ValueTask<ProducedEntry?> WaitAsync(SentRecord sent, CancellationToken cancellationToken)
    {
        try
        {
            return await sent.Put.WaitAsync(cancellationToken);
        }
        catch (WalrusException failure) when (Rejected is not null && IsInvalidRecord(failure))
        {
            Rejected.Add(new InputLine(sent.Line, default).Invalid($"was rejected: {GroupTables.Printable(failure.Message)}"));
            return null;
        }
    }

    private static bool IsInvalidRecord(WalrusException failure) =>
        BatchRejection.IsCausedByRecords(failure is OutcomeUnknownException ? failure.InnerException : failure);

    private async Task PutAllAsync(IAsyncEnumerable<InputRecord> records, TopicState state, CancellationToken cancellationToken)
    {
        var (partitions, unflushed, hasNamedPartitioner) = (Math.Max(1, state.Partitions.Count), 0L, false);
        try
        {
            await Task.Yield();
            await foreach (var input in records.WithCancellation(cancellationToken))
            {
                if (input.Partition >= partitions)
                {
                    partitions = await GrowAsync(input, partitions, cancellationToken);
                }

                if (input is { Partition: null, Record.Key: not null } && partitions > 1 && !hasNamedPartitioner)
                {
                    hasNamedPartitioner = true;
                    session.Note($"keys are hashed with the topic's partitioner, {Partitioners.NameOf(state.Partitioner)}");
                    await PartitionerCheck.WarnAsync(session, topic, state, cancellationToken);
                }

                // Wait for space in the channel before sending, so that every sent record can be queued for reporting.
                _ = await _inFlight.Writer.WaitToWriteAsync(cancellationToken);
                try
                {
                    _ = _inFlight.Writer.TryWrite(new SentRecord(input.Line.Number, Put(input)));
                }
                catch (CliException tooLarge) when (Rejected is not null)
                {
                    Rejected.Add(tooLarge);
                    continue;
                }

                Bytes += input.Line.Bytes.Length + 1;
                unflushed += RecordBatchWriter.RecordBytesMax(input.Record);
                if (unflushed >= Limits.ImportWindowBytes)
                {
                    await _producer!.FlushAsync(cancellationToken);
                    unflushed = 0;
                }
            }
        }
        finally
        {
            _inFlight.Writer.Complete();
        }
    }

    private Task<ProducedEntry> Put(InputRecord input)
    {
        if (_producer is null)
        {
            var options = session.ProducerOptions(retryFor);
            options.StopAtFailure = true;
            options.SkipsInvalidRecords = Rejected is not null;
            options.MaxFrameBytes = frameBytesMax;
            _producer = new WalrusProducer(options);
        }

        var target = input.Partition is { } partition ? PutTarget.Partition(partition)
            : input.Record.Key is { } key ? PutTarget.ByKey(key.Span)
            : PutTarget.InTurn;
        var timestamp = new EntryTimestamp(input.Timestamp ?? session.Time.GetUtcNow().ToUnixTimeMilliseconds());
        try
        {
            return _producer.PutRecordAsync(topic, input.Record with { Timestamp = timestamp }, target, CancellationToken.None);
        }
        catch (ArgumentException)
        {
            throw input.Line.Invalid(
                $"does not fit in a request of {frameBytesMax} bytes: raise the topic's max.message.bytes, and pass it as "
                    + "--max-frame-bytes");
        }
    }

    /// <summary>
    /// Adds partitions until the record's partition exists, and returns the new count. Replaces the producer, which caches the old count.
    /// </summary>
    private async Task<int> GrowAsync(InputRecord input, int present, CancellationToken cancellationToken)
    {
        var total = input.Partition!.Value + 1;
        if (!AddsPartitions)
        {
            throw input.Line.Invalid(
                $"is for partition {total - 1}, but the partition count of topic '{topic}' is {present}: "
                    + "add partitions with `topics add-partitions`");
        }

        if (_producer is { } producer)
        {
            await producer.FlushAsync(cancellationToken);
            _producer = null;
            await producer.DisposeAsync();
        }

        await session.Client.CreatePartitionsAsync(topic, total, cancellationToken);
        return total;
    }

    private readonly record struct SentRecord(long Line, Task<ProducedEntry> Put);
}
