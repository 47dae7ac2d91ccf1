namespace Walrus.Cluster;

/// <summary>A call to a group on its way to the owner.</summary>
internal sealed class GroupCall(ConsumerGroups groups, GroupQuestion question, CancellationToken cancellation) : RoutedCall
{
    private const int CallBytes = 512; // Its objects, and the name.
    private const int ReceiptBytes = 32;

    private readonly TaskCompletionSource<GroupAnswer> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TimeSpan _waited;
    private string? _lost;

    /// <summary>What is asked now: it waits for as long as is left of its wait.</summary>
    public GroupQuestion Question { get; private set; } = question;

    public CancellationToken Cancellation => cancellation;

    public Task<GroupAnswer> End => _end.Task;

    public override TimeSpan Waited => _waited;

    public override int Bytes => CallBytes + (Question.Receipts.Length * ReceiptBytes);

    public override bool IsAbandoned => cancellation.IsCancellationRequested;

    public override Task<RetryReason?> TryAsync(TimeSpan timeout) => groups.TryAsync(this, timeout);

    /// <summary>An owner that had taken it answered after <paramref name="time"/> that it is the owner no more: the next one is asked to wait for the rest.</summary>
    public void EndWait(TimeSpan time)
    {
        TimeSpan waited = time < Question.Wait ? time : Question.Wait;
        _waited += waited;
        Question = Question with { Wait = Question.Wait - waited };
    }

    /// <summary>Further attempts ask the owner not to wait. That does not lengthen the time in which an owner must be found.</summary>
    public void StopWaiting() => Question = Question with { Wait = TimeSpan.Zero };

    /// <summary>An attempt may have been carried out, and is to be repeated.</summary>
    public void Lost(string reason) => _lost = reason;

    public override void GiveUp(string reason) => Complete(_lost is null ? GroupAnswer.Unmoved(reason) : GroupAnswer.Unknown($"{_lost}; then {reason}"));

    public void Complete(GroupAnswer answer) => _end.TrySetResult(answer);
}
