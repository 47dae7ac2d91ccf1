using Walrus.Cli.Infrastructure;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>
/// Puts the lines of a window so that what lands is a run of them from its start, whichever node dies: as numbered batches, of which a leader takes none before
/// the one that is missing. Of PUTs that are on their way to a leader that dies, some are lost while those behind them land at the next one; they are for
/// brokers that know nothing else, and for lines that are just too long for a batch.
/// </summary>
/// <param name="session">The broker, and the connection that PUTs take.</param>
/// <param name="request">What is imported.</param>
internal sealed class LineProducer(CommandSession session, ImportRequest request) : IAsyncDisposable
{
    private readonly long _lineBytesMax = request.FrameBytesMax - RequestWriter.ProduceOverheadBytesMax(new TopicName(request.Topic), 1);
    private WalrusProducer? _producer;
    private bool _takesPutsOnly;

    /// <summary>
    /// True when lines that were not acknowledged in time may still land. The topic does not show them before, and to the cluster they would be new lines if
    /// another producer sent them.
    /// </summary>
    public bool MayStillLand { get; private set; }

    /// <summary>Puts all lines, or those before a failure.</summary>
    public async Task<PutBatchResult> PutAsync(IReadOnlyList<ReadOnlyMemory<byte>> lines, CancellationToken cancellationToken)
    {
        var produced = 0;
        if (!_takesPutsOnly && lines.All(line => line.Length <= _lineBytesMax))
        {
            var result = await ProduceAsync(lines, cancellationToken);
            if (result.FirstError is not ServerErrorException { Code: ServerErrorCode.UnknownCommand or ServerErrorCode.InvalidFrameLength })
            {
                return result;
            }

            // An older broker, or one whose frames are shorter than a batch: single lines may still fit.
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
        Task<ProducedEntry>[] puts = [.. lines.Select(line => _producer.PutAsync(request.Topic, line, PutTarget.Partition(0), CancellationToken.None))];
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
            MayStillLand = failure is RequestTimeoutException { IsOutcomeUnknown: true } or OutcomeUnknownException;
            await DisposeAsync();
            return new PutBatchResult(acknowledged, AcknowledgedAfterError: 0, failure);
        }
        catch (OperationCanceledException)
        {
            await DisposeAsync(); // Then the lines' memory is the caller's again.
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
