using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Client.Producing;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>
/// Sends the input of <c>import</c> and <c>produce</c> with an idempotent producer, so that a failover leaves no gap. Records are sent
/// while the input is still being read, and are acknowledged in input order.
/// </summary>
internal sealed class RecordSender(CommandSession session, string topic, TimeSpan retryFor, int frameBytesMax) : IAsyncDisposable
{
    private WalrusProducer? _producer;
    private bool _takesPutsOnly;
    private int _longestPut;

    /// <summary>The number of acknowledged records. Without <see cref="Rejected"/>, they are the first ones of the input.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>The total input size, in bytes, of the records that were sent.</summary>
    public long Bytes { get; private set; }

    /// <summary>True if a failure occurred and records after the acknowledged ones may also have been stored.</summary>
    public bool MayHaveStoredMore { get; private set; }

    /// <summary>
    /// True if timed-out lines may still be committed. They are not yet visible, so resending them with a new producer could duplicate
    /// them.
    /// </summary>
    public bool MayStillBeStored { get; private set; }

    /// <summary>Whether to add partitions to the topic when a record specifies a partition that does not exist.</summary>
    public bool AddsPartitions { get; init; }

    /// <summary>Receives the lines of invalid records, and lets the others continue. If null, the first one ends the sending.</summary>
    public RejectedLines? Rejected { get; init; }

    private WalrusProducer Producer => _producer ??= CreateProducer();

    /// <summary>Sends all records. If it cannot continue, it waits for the earlier ones and then throws.</summary>
    /// <param name="records">The input.</param>
    /// <param name="state">The topic's state.</param>
    /// <param name="report">Receives each acknowledgement, and whether further ones are already pending.</param>
    /// <param name="cancellationToken">Stops sending. Records in flight may still be stored.</param>
    public Task SendAsync(
        Func<CancellationToken, IAsyncEnumerable<InputRecord>> records,
        TopicState state,
        Func<ProducedEntry, bool, ValueTask> report,
        CancellationToken cancellationToken) =>
        ProduceAsync(stop => PrepareAsync(records(stop), state, stop), PutRecord, report, cancellationToken);

    /// <summary>
    /// Sends the lines of a batch from the index <paramref name="first"/>, and throws at the first failure. It can then be called again.
    /// Uses PUT, which can leave gaps, for several partitions, and for lines that are too long for a producer's batch.
    /// </summary>
    public async Task SendLinesAsync(LineBatch batch, int first, bool hasOnePartition, CancellationToken cancellationToken)
    {
        var before = Acknowledged;
        var lineBytesMax = frameBytesMax - RequestWriter.ProduceOverheadBytesMax(new TopicName(topic), 1);
        if (hasOnePartition && !_takesPutsOnly && batch.Skip(first).All(line => line.Length <= lineBytesMax))
        {
            try
            {
                var lines = batch.RecordsFrom(first).ToAsyncEnumerable();
                await ProduceAsync(_ => lines, PutLine, static (_, _) => ValueTask.CompletedTask, cancellationToken);
                return;
            }
            catch (ServerErrorException rejected) when (rejected.Code == ServerErrorCode.InvalidFrameLength)
            {
                _takesPutsOnly = true; // The broker's frame limit is smaller than a batch.
            }
        }

        await PutEachAsync(batch, first + (int)(Acknowledged - before), cancellationToken);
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
    public ValueTask DisposeAsync() => CloseProducerAsync();

    private async Task ProduceAsync(
        Func<CancellationToken, IAsyncEnumerable<InputRecord>> records,
        Func<InputRecord, Task<ProducedEntry>> put,
        Func<ProducedEntry, bool, ValueTask> report,
        CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var inFlight = Channel.CreateBounded<SentRecord>(LineBatch.WindowLines);
        var sending = PutAllAsync(records(stop.Token), put, inFlight.Writer, stop.Token);
        try
        {
            MayHaveStoredMore = true;
            await foreach (var sent in inFlight.Reader.ReadAllAsync(cancellationToken))
            {
                var stored = await WaitAsync(sent, cancellationToken);
                if (stored is { } produced)
                {
                    Acknowledged++;
                    await report(produced, inFlight.Reader.Count > 0);
                }
            }

            cancellationToken.ThrowIfCancellationRequested();
            MayHaveStoredMore = false;
        }
        catch (Exception failure)
        {
            MayStillBeStored = failure is RequestTimeoutException { IsOutcomeUnknown: true } or OutcomeUnknownException;
            await stop.CancelAsync();
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await CloseProducerAsync(); // It must send nothing more.
            throw;
        }

        await sending;
    }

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

    private async Task PutAllAsync(
        IAsyncEnumerable<InputRecord> records,
        Func<InputRecord, Task<ProducedEntry>> put,
        ChannelWriter<SentRecord> inFlight,
        CancellationToken cancellationToken)
    {
        try
        {
            await Task.Yield();
            await foreach (var input in records.WithCancellation(cancellationToken))
            {
                // Wait for space in the channel before sending, so that every sent record can be queued for reporting.
                _ = await inFlight.WaitToWriteAsync(cancellationToken);
                try
                {
                    _ = inFlight.TryWrite(new SentRecord(input.Line.Number, put(input)));
                    Bytes += input.Line.Bytes.Length + 1;
                }
                catch (CliException tooLarge) when (Rejected is not null)
                {
                    Rejected.Add(tooLarge);
                }
            }
        }
        finally
        {
            inFlight.Complete();
        }
    }

    /// <summary>Passes each record on once the topic has its partition, and limits the bytes in flight.</summary>
    private async IAsyncEnumerable<InputRecord> PrepareAsync(
        IAsyncEnumerable<InputRecord> records, TopicState state, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var partitions = Math.Max(1, state.Partitions.Count);
        var unflushed = 0L;
        var hasNamedPartitioner = false;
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

            unflushed += RecordBatchWriter.RecordBytesMax(input.Record);
            yield return input;
            if (unflushed >= LineBatch.WindowBytes)
            {
                await Producer.FlushAsync(cancellationToken);
                unflushed = 0;
            }
        }
    }

    private Task<ProducedEntry> PutRecord(InputRecord input)
    {
        var target = input.Partition is { } partition ? PutTarget.Partition(partition)
            : input.Record.Key is { } key ? PutTarget.ByKey(key.Span)
            : PutTarget.InTurn;
        var timestamp = new EntryTimestamp(input.Timestamp ?? session.Time.GetUtcNow().ToUnixTimeMilliseconds());
        try
        {
            return Producer.PutRecordAsync(topic, input.Record with { Timestamp = timestamp }, target, CancellationToken.None);
        }
        catch (ArgumentException)
        {
            throw input.Line.Invalid(
                $"does not fit in a request of {frameBytesMax} bytes: raise the topic's max.message.bytes, and pass it as "
                    + "--max-frame-bytes");
        }
    }

    private Task<ProducedEntry> PutLine(InputRecord input) =>
        Producer.PutAsync(topic, input.Line.Bytes, PutTarget.Partition(0), CancellationToken.None);

    /// <summary>Sends nothing behind a line that the broker may reject as too long, because that would leave a gap.</summary>
    private async Task PutEachAsync(LineBatch batch, int first, CancellationToken cancellationToken)
    {
        while (first < batch.Count)
        {
            var last = first;
            while (last < batch.Count - 1 && batch[last].Length <= _longestPut)
            {
                last++;
            }

            await PutRangeAsync(batch, first, last - first + 1, cancellationToken);
            _longestPut = Math.Max(_longestPut, batch[last].Length);
            first = last + 1;
        }
    }

    private async Task PutRangeAsync(LineBatch batch, int first, int count, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte>[] lines = [.. Enumerable.Range(first, count).Select(index => batch[index])];
        var result = await session.Client.PutBatchAsync(topic, lines, cancellationToken);
        Acknowledged += result.Acknowledged;
        if (result.AcknowledgedAfterError > 0)
        {
            throw new CliException(
                ExitCode.Refused,
                $"ERR {result.FirstError!.Message} for line {batch.FirstLine + first + result.Acknowledged + 1}; "
                    + $"{Quantity.Lines(result.AcknowledgedAfterError)} after it were still stored, so the topic has a gap there");
        }

        if (result.FirstError is { } error)
        {
            ExceptionDispatchInfo.Throw(error);
        }
    }

    private WalrusProducer CreateProducer()
    {
        var options = session.ProducerOptions(retryFor);
        options.StopAtFailure = true;
        options.SkipsInvalidRecords = Rejected is not null;
        options.MaxFrameBytes = frameBytesMax;
        return new WalrusProducer(options);
    }

    private async ValueTask CloseProducerAsync()
    {
        if (_producer is { } producer)
        {
            _producer = null;
            await producer.DisposeAsync();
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

        await Producer.FlushAsync(cancellationToken);
        await CloseProducerAsync();
        await session.Client.CreatePartitionsAsync(topic, total, cancellationToken);
        return total;
    }

    private readonly record struct SentRecord(long Line, Task<ProducedEntry> Put);
}
