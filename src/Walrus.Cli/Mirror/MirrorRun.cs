using Walrus.Cli.Common;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Mirroring;

namespace Walrus.Cli.Mirror;

/// <summary><c>mirror run</c>: copies until all topics are promoted. After the first survey, it outlasts any outage.</summary>
internal sealed class MirrorRun(MirrorSession session)
{
    private const int EstimateSamples = 6;

    private static readonly TimeSpan SchemaInterval = TimeSpan.FromSeconds(30);

    private readonly MirrorContext _context = session.Context;
    private readonly RecordCopier _records = new(session.Context);
    private readonly OffsetCopier _offsets = new(session.Context, awaitsAbsentTopics: true);
    private readonly GroupConfigCopier _configs = new(session.Context);
    private readonly Queue<(MirrorProgress Progress, long Bytes)> _samples = new();
    private string? _shown;

    private bool IsFinished => _records.Progress!.Topics is [_, ..] topics && topics.All(static topic => topic.Topic.IsPromoted);

    public async Task<ExitCode> RunAsync(CancellationToken cancellationToken)
    {
        await session.PrepareAsync(cancellationToken);
        Show(await _context.RetryAsync(_records.AdvanceAsync, cancellationToken));
        using var metrics = new MirrorMetrics(() => _records.Progress!, session.Command.Context.Environment);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] loops =
        [
            RepeatAsync(async token => Show(await _records.AdvanceAsync(token)), TimeSpan.Zero, stop.Token),
            RepeatAsync(CopyOffsetsAsync, _context.Interval, stop.Token),
            RepeatAsync(session.CopySchemasAndAclsAsync, SchemaInterval, stop.Token),
        ];
        var ended = await Task.WhenAny(loops);
        await stop.CancelAsync();
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended;
        session.Log.Note("all topics are promoted");
        return ExitCode.Done;
    }

    /// <summary>A schema or ACL that the target rejects ends the command, because records could otherwise get a wrong schema.</summary>
    private async Task RepeatAsync(Func<CancellationToken, Task> copy, TimeSpan pause, CancellationToken cancellationToken)
    {
        while (!IsFinished)
        {
            try
            {
                await Task.Delay(pause, _context.Time, cancellationToken);
                await copy(cancellationToken);
            }
            catch (Exception failure)
                when (failure is MirrorException or (WalrusException and not ServerErrorException { IsTransient: false }))
            {
                session.Log.Warn($"{failure.Message}; retrying");
                _shown = null;
            }
        }
    }

    private async Task CopyOffsetsAsync(CancellationToken cancellationToken)
    {
        var progress = _records.Progress!;
        var readers = await _context.Source.ListGroupsAsync(promoting: null, cancellationToken);
        session.Log.Warn(await _offsets.CopyAsync(readers, progress, cancellationToken));
        var differences = readers.Unknown.Concat(await _configs.CopyAsync(readers, progress, cancellationToken));
        session.Log.Warn([.. differences.Where(static difference => difference.IsLoss).Select(static loss => loss.Text)]);
    }

    private void Show(MirrorProgress progress)
    {
        _samples.Enqueue((progress, _records.Bytes));
        var earlier = _samples.Count > EstimateSamples ? _samples.Dequeue() : _samples.Peek();
        var rate = (_records.Bytes - earlier.Bytes) / (progress.Time - earlier.Progress.Time).TotalSeconds;
        var line = MirrorLog.Summarize(progress, earlier.Progress) + (progress.Lag > 0 && rate > 0 ? $", {Quantity.Bytes(rate)}/s" : "");
        session.Log.Warn([.. progress.FindUnmatched(_context.Patterns), .. progress.Problems]);
        if (line != _shown && !IsFinished)
        {
            session.Log.Note(_shown = line);
        }
    }
}
