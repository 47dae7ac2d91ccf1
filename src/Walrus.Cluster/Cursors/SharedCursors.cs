using Microsoft.Extensions.Logging;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// The cursors of the cluster, from any node: calls go to the owner, here or elsewhere, and wait for up to <see cref="Limits.RouteWaitMax"/> while no owner accepts them and
/// nothing was moved. What may have been carried out is never sent again.
/// </summary>
/// <remarks>Calls to one cursor are carried out in the order in which this node was asked, as long as none of them fails.</remarks>
public sealed class SharedCursors : IAsyncDisposable
{
    private readonly IClusterView _view;
    private readonly CursorHost _host;
    private readonly INodeCalls _calls;
    private readonly TimeProvider _time;
    private readonly CursorLog _log;
    private readonly RouteGates<CursorKey> _gates;

    /// <summary>Asks <paramref name="host"/> where this node is the owner, and other nodes by <paramref name="calls"/>.</summary>
    public SharedCursors(IClusterView view, CursorHost host, INodeCalls calls, TimeProvider time, ILoggerFactory loggers)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(host);
        ILogger<SharedCursors> logger = loggers.CreateLogger<SharedCursors>();
        _view = view;
        _host = host;
        _calls = calls;
        _time = time;
        _log = new CursorLog(logger, view.Own.Node);
        _gates = new RouteGates<CursorKey>(view, calls, ClusterChannels.Cursors.Lane, time, new RoutingLog(logger, view.Own.Node));
        Service = new CursorService(host, _log);
    }

    /// <summary>What answers other nodes.</summary>
    internal IPeerRequestHandler Service { get; }

    /// <summary>Adds what this takes from other nodes to the services of a network that has not started.</summary>
    public void RegisterWith(PeerServices services)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.OnRequest(ClusterChannels.Cursors, CursorService.Kind, Service);
    }

    /// <summary>
    /// The next committed entry at the cursor, which has moved past it for good: no other caller gets it. A cursor that is not there begins at the partition's start, and one
    /// whose entries were trimmed goes on there. The place in the order is decided before this returns.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. An entry may have been consumed without reaching any caller.</exception>
    public async ValueTask<CursorRead> NextAsync(PartitionId partition, CursorName name, CancellationToken cancellationToken)
    {
        CursorAnswer answer = await CallAsync(new CursorQuestion(CursorVerb.Next, new CursorKey(partition, name)), cancellationToken);
        return new CursorRead(answer.Fate, answer.Entry, answer.Reason);
    }

    /// <summary>
    /// The next entry of whichever partition has one, looked for from <paramref name="first"/> on. One that cannot be read does not hold up the others. When they have
    /// nothing it is tried again for up to <see cref="Limits.RouteWaitMax"/>, and then the call ends as unavailable: empty is answered only when every partition is. Calls
    /// for several partitions keep no order.
    /// </summary>
    public ValueTask<CursorRead> NextOfAnyAsync(TopicMetadata topic, int first, CursorName name)
    {
        ArgumentNullException.ThrowIfNull(topic);
        return topic.Partitions.Length == 1 ? NextAsync(topic.PartitionId(0), name, CancellationToken.None) : NextOfSeveralAsync(topic, first, name);
    }

    /// <summary>Puts a cursor at <paramref name="position"/>, forwards or back: the next offset that it hands out. Refused beyond the committed end; below the start it goes there.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. The cursor may have been put there.</exception>
    public ValueTask<CursorPlace> CommitAsync(PartitionId partition, CursorName name, Offset position, CancellationToken cancellationToken) =>
        position.Value > Limits.MetadataNumberMax
            ? new ValueTask<CursorPlace>(new CursorPlace(CursorFate.Refused, null, $"offset {position} is beyond the committed end of partition {partition}"))
            : PlaceAsync(new CursorQuestion(CursorVerb.Place, new CursorKey(partition, name), position), cancellationToken);

    /// <summary>Where a cursor is, after the moves that were acknowledged.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ValueTask<CursorPlace> PositionAsync(PartitionId partition, CursorName name, CancellationToken cancellationToken) =>
        PlaceAsync(new CursorQuestion(CursorVerb.Position, new CursorKey(partition, name)), cancellationToken);

    /// <summary>Forgets a cursor; also done when there is none.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. The cursor may be gone.</exception>
    public ValueTask<CursorPlace> DeleteAsync(PartitionId partition, CursorName name, CancellationToken cancellationToken) =>
        PlaceAsync(new CursorQuestion(CursorVerb.Drop, new CursorKey(partition, name)), cancellationToken);

    /// <summary>Ends what waits, as not done. Answers that are on their way end as unknown.</summary>
    public ValueTask DisposeAsync() => _gates.DisposeAsync();

    /// <summary>One attempt, see <see cref="RoutedCall.TryAsync"/>.</summary>
    internal async Task<RetryReason?> TryAsync(CursorCall call, TimeSpan timeout)
    {
        ClusterMetadata state = _view.State;
        CursorKey key = call.Question.Key;
        if (state.FindPartition(key.Partition) is null)
        {
            call.Complete(CursorAnswer.Gone);
            return null;
        }

        if (state.FindTopic(CursorTopic.Name) is not { } topic)
        {
            return new RetryReason(state, "the cursor topic has not been created yet");
        }

        PartitionNumber number = CursorTopic.PartitionOf(key.Partition, key.Name, topic.Partitions.Length);
        SegmentMetadata open = topic.Partitions[number.Value].Last;
        if (open.Status != SegmentStatus.Open)
        {
            return new RetryReason(state, $"segment {open.Number} of cursor partition {number} is being sealed");
        }

        CursorAnswer answer;
        try
        {
            if (open.Leader.Node == _view.Own.Node)
            {
                answer = await AskHereAsync(call, timeout);
            }
            else
            {
                (answer, RetryReason? unsent) = await AskThereAsync(state, open, call, timeout);
                if (unsent is not null)
                {
                    return unsent;
                }
            }
        }
        catch (OperationCanceledException)
        {
            answer = CursorAnswer.Unknown("the call was cancelled before its answer came");
        }
        catch (Exception e)
        {
            _log.CallDied(e);
            answer = CursorAnswer.Unknown($"the call failed: {e.Message}");
        }

        if (answer.Fate == CursorFate.Unavailable)
        {
            return new RetryReason(state, $"node {open.Leader.Node}, which owns cursor {key}: {answer.Reason}");
        }

        call.Complete(answer);
        return null;
    }

    private async ValueTask<CursorRead> NextOfSeveralAsync(TopicMetadata topic, int first, CursorName name)
    {
        int partitions = topic.Partitions.Length;
        long began = _time.GetTimestamp();
        for (TimeSpan pause = Limits.RoutePauseMin; ; pause = pause * 2 < Limits.RoutePauseMax ? pause * 2 : Limits.RoutePauseMax)
        {
            string? problem = null;
            for (int i = 0; i < partitions; i++)
            {
                TimeSpan left = Limits.RouteWaitMax - _time.GetElapsedTime(began);
                CursorCall call = new(this, new CursorQuestion(CursorVerb.Next, new CursorKey(topic.PartitionId((first + i) % partitions), name)), CancellationToken.None);
                if (await TryAsync(call, left > Limits.RouteAnswerMin ? left : Limits.RouteAnswerMin) is { } obstacle)
                {
                    problem = obstacle.Reason;
                }
                else if (await call.End is { Fate: not CursorFate.Empty } answer)
                {
                    return new CursorRead(answer.Fate, answer.Entry, answer.Reason);
                }
            }

            if (problem is null || _gates.Stopping.IsCancellationRequested || _time.GetElapsedTime(began) >= Limits.RouteWaitMax)
            {
                return new CursorRead(problem is null ? CursorFate.Empty : CursorFate.Unavailable, null, problem);
            }

            await Task.Delay(pause, _time, _gates.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private async ValueTask<CursorPlace> PlaceAsync(CursorQuestion question, CancellationToken cancellationToken)
    {
        CursorAnswer answer = await CallAsync(question, cancellationToken);
        return new CursorPlace(answer.Fate, answer.Position, answer.Reason);
    }

    private async ValueTask<CursorAnswer> CallAsync(CursorQuestion question, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        CursorCall call = new(this, question, cancellationToken);
        _gates.Submit(question.Key, call);
        return await call.End.WaitAsync(cancellationToken);
    }

    /// <summary>Bounds the wait: a late move that has begun ends as unknown; one whose turn has not come is never made.</summary>
    private async Task<CursorAnswer> AskHereAsync(CursorCall call, TimeSpan timeout)
    {
        CursorTurn turn = new(call.Question, call.Cancellation);
        _host.Take(turn);
        try
        {
            return await turn.End.WaitAsync(timeout, _time, _gates.Stopping);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            string late = e is TimeoutException ? "did not finish in time" : "did not finish before this node stopped";
            return turn.TryAbandon() ? CursorAnswer.Unmoved($"the call {late}") : CursorAnswer.Unknown($"the call {late}; the cursor may have moved");
        }
    }

    private async Task<(CursorAnswer Answer, RetryReason? Unsent)> AskThereAsync(ClusterMetadata state, SegmentMetadata open, CursorCall call, TimeSpan timeout)
    {
        NodeId owner = open.Leader.Node;
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(call.Cancellation, _gates.Stopping);
        using NodeAnswer answer = await _calls.AskAsync(
            owner, ClusterChannels.Cursors, CursorService.Kind, CursorQuestionCodec.Encode(call.Question), timeout, either.Token);
        switch (answer.Fate)
        {
            case NodeAnswerFate.Unlinked:
                return (default, new RetryReason(state, $"node {owner}, which owns the cursor, cannot be reached: {answer.Text}", owner));
            case NodeAnswerFate.NotTaken:
                return (default, new RetryReason(state, $"node {owner}, which owns the cursor, rejected the call: {answer.Text}"));
            case NodeAnswerFate.Lost:
                return (CursorAnswer.Unknown($"node {owner} was asked: {answer.Text}; the cursor may have moved"), null);
        }

        if (CursorAnswerCodec.TryDecode(answer.Payload.Span, out CursorAnswer read))
        {
            return (read, null);
        }

        _log.Malformed(owner, "an answer about a cursor");
        return (CursorAnswer.Unknown($"the answer of node {owner} cannot be read; the cursor may have moved"), null);
    }
}
