namespace Walrus.Testing.Histories;

/// <summary>An operation in flight. Call one method to end it. Otherwise its outcome stays unknown.</summary>
public readonly struct Invocation
{
    private readonly HistoryRecorder _recorder;
    private readonly int _number;

    internal Invocation(HistoryRecorder recorder, int number)
    {
        _recorder = recorder;
        _number = number;
    }

    /// <summary>The append was acknowledged, with its position if the protocol reports one.</summary>
    public void Appended((int Partition, long Offset)? place = null) => _recorder.End(_number, operation => operation with
    {
        Outcome = OperationOutcome.Done,
        Partition = place?.Partition ?? operation.Partition,
        Offset = place?.Offset,
    });

    /// <summary>The read returned these consecutive records. <paramref name="saidEnd"/> is true if it also reported the log end.</summary>
    public void Found(IReadOnlyList<string> values, bool saidEnd) =>
        _recorder.End(_number, operation => operation with { Outcome = OperationOutcome.Done, Values = values, SaidEnd = saidEnd });

    /// <summary>The shared cursor returned this record, or null for EMPTY.</summary>
    public void Took(string? value) => _recorder.End(_number, operation => operation with
    {
        Outcome = value is null ? OperationOutcome.Empty : OperationOutcome.Done,
        Values = value is null ? [] : [value],
    });

    /// <summary>
    /// The group delivered these records, or none. <paramref name="mayBeRepeated"/> is true if the client may have sent the request before
    /// on a broken connection, which lost that response's records.
    /// </summary>
    public void Received(IReadOnlyList<GivenEntry> entries, bool mayBeRepeated = false) =>
        _recorder.End(_number, operation => operation with
        {
            Outcome = entries.Count == 0 ? OperationOutcome.Empty : OperationOutcome.Done,
            Given = entries,
            MayBeRepeated = mayBeRepeated,
        });

    /// <summary>The broker confirmed the acknowledgement or release.</summary>
    public void Settled() => _recorder.End(_number, operation => operation with { Outcome = OperationOutcome.Done });

    /// <summary>The broker reported that the request had no effect.</summary>
    public void NotDone() => _recorder.End(_number, operation => operation with { Outcome = OperationOutcome.NotDone });

    /// <summary>The client stopped waiting without an outcome. The request may still take effect later.</summary>
    public void Unknown() => _recorder.End(_number, operation => operation with { Outcome = OperationOutcome.Unknown });
}
