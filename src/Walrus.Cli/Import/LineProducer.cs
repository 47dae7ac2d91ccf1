using Walrus.Cli.Infrastructure;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>
/// Sends lines with an idempotent producer, so that a failover leaves no gap in the stored lines. Falls back to PUT, which can leave gaps,
/// for older brokers and for lines too long for a batch.
/// </summary>
internal sealed class LineProducer(CommandSession session, ImportRequest request) : IAsyncDisposable
{
    private readonly long _lineBytesMax = request.FrameBytesMax - RequestWriter.ProduceOverheadBytesMax(new TopicName(request.Topic), 1);
    private WalrusProducer? _producer;
    private bool _takesPutsOnly;

    /// <summary>
    /// True if timed-out lines may still be committed. They are not yet visible, so resending them with a new producer could duplicate
    /// them.
    /// </summary>
    public bool MayStillBeStored { get; private set; }

    /// <summary>Sends the lines and stops at the first failure.</summary>
    public async Task<PutBatchResult> PutAsync(IReadOnlyList<ReadOnlyMemory<byte>> lines, CancellationToken cancellationToken)
    {
        var produced = 0;
        if (!_takesPutsOnly && lines.All(line => line.Length <= _lineBytesMax))
        {
            var result = await ProduceAsync(lines, cancellationToken);
            if (result.FirstError
                is not ServerErrorException { Code: ServerErrorCode.UnknownCommand or ServerErrorCode.InvalidFrameLength })
            {
                return result;
            }

            // The broker does not support PRODUCE, or its frame size limit is smaller than the batch. Fall back to one PUT per line.
            _takesPutsOnly = true;
            produced = result.Acknowledged;
        }

        var put = await session.Client.PutBatchAsync(request.Topic, [.. lines.Skip(produced)], cancellationToken);
        return put with { Acknowledged = produced + put.Acknowledged };
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_producer is { } producer)
        {
            _producer = null;
            await producer.DisposeAsync();
        }
    }

    private async Task<PutBatchResult> ProduceAsync(IReadOnlyList<ReadOnlyMemory<byte>> lines, CancellationToken cancellationToken)
    {
        _producer ??= NewProducer();
        Task<ProducedEntry>[] puts =
            [.. lines.Select(line => _producer.PutAsync(request.Topic, line, PutTarget.Partition(0), CancellationToken.None))];
        var acknowledged = 0;
        try
        {
            for (; acknowledged < puts.Length; acknowledged++)
            {
                await puts[acknowledged].WaitAsync(cancellationToken);
            }

            return new PutBatchResult(acknowledged, AcknowledgedAfterError: 0, FirstError: null);
        }
        catch (WalrusException failure)
        {
            MayStillBeStored = failure is RequestTimeoutException { IsOutcomeUnknown: true } or OutcomeUnknownException;
            await DisposeAsync();
            return new PutBatchResult(acknowledged, AcknowledgedAfterError: 0, failure);
        }
        catch (OperationCanceledException)
        {
            await DisposeAsync(); // Stop the producer, so that it sends no further lines.
            throw;
        }
    }

    private WalrusProducer NewProducer()
    {
        var options = session.ProducerOptions(request.RetryFor);
        options.StopAtFailure = true;
        options.MaxFrameBytes = request.FrameBytesMax;
        return new WalrusProducer(options);
    }
}
