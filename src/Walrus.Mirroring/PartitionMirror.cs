using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>
/// Decides where the copy of one partition continues, and when it must stop. After any failure it discards what it has read, and starts
/// again from the target's end offset.
/// </summary>
internal sealed class PartitionMirror(PartitionKey key, long topicId, bool skipsLost)
{
    private const string CopyAgain = "delete the target's topic to copy it again";
    private const string AcceptOldKeys = $"accept that deleted keys remain with --skip-lost, or {CopyAgain}";

    private SourceRange? _source;
    private long? _start;
    private long? _end;
    private TimeSpan? _tombstoneRetention;
    private (DateTimeOffset Time, long Stable)? _goal;
    private TailCheck? _check;
    private LogTail? _superseded;
    private long _next;
    private bool _hasCompetitor;
    private string? _error;
    private string? _stopReason;

    public PartitionKey Key => key;

    public long TopicId => topicId;

    public bool IsReading { get; private set; }

    /// <summary>True once the source has confirmed the target's last record, as far as it still can.</summary>
    public bool IsVerified { get; private set; }

    /// <summary>Every record that the source had at this time is copied.</summary>
    public DateTimeOffset CaughtUp { get; private set; }

    /// <summary>The offsets that the source deleted before they were copied, as text. Null if there are none.</summary>
    public string? Lost => !IsReading && _source?.Start > _end ? $"offsets {_end} to {_source?.Start - 1}" : null;

    /// <summary>The target's end offset if reading should start now.</summary>
    public long? ResumesAt => IsReading || _hasCompetitor || Obstacle is not null ? null : _end;

    public PartitionProgress Progress => new(key, _source, _end, IsVerified, Obstacle ?? _error) { Start = _start };

    private string? Obstacle => _stopReason ?? (_source, _end) switch
    {
        (null, _) => "the partition is unavailable on the source",
        (_, null) => "the partition is unavailable on the target",
        ({ } source, { } end) when source.End < end =>
            $"the source was truncated to offset {source.End}, below the copy's {end}: {CopyAgain}",
        _ when Lost is not null && !skipsLost =>
            $"the source deleted {Lost} before they were copied: accept the gap with --skip-lost, or {CopyAgain}",
        _ => null,
    };

    public void Observe(DateTimeOffset time, SourceRange? source, MirrorTopicDocument target, TimeSpan? tombstoneRetention)
    {
        long? end = target.Ends[key.Number];
        if (source?.End < end)
        {
            // One such response may come from a replaced leader. After two, the partition stays stopped even if the source grows again.
            _stopReason ??= _source?.End < _end ? Obstacle : null;
            Pause();
        }

        _hasCompetitor &= end != _end;
        _start = target.Starts?[key.Number];
        _source = source;
        _end = end;
        _tombstoneRetention = tombstoneRetention;
        RaiseCaughtUp(DateTimeOffset.FromUnixTimeMilliseconds(target.CaughtUpMs));
        if (_stopReason is null && source is { } range && (_goal is null || end >= _goal.Value.Stable))
        {
            RaiseCaughtUp(end >= range.Stable ? time : _goal?.Time ?? default);
            _goal = (time, range.Stable);
        }
    }

    /// <summary>Returns the offset to read from. The target's <paramref name="tail"/> is read again, and compared.</summary>
    public long Resume(LogTail tail, DateTimeOffset now)
    {
        _next = _end!.Value;
        IsReading = true;
        IsVerified = false;
        _check = new TailCheck(tail, _next, _source!.Value.Start, _tombstoneRetention is not null, !skipsLost && tail != _superseded);
        RaiseCaughtUp(tail.Last is null ? now : default); // An empty copy has no key whose tombstone it could have missed.
        return _check.From;
    }

    /// <summary>Returns the batches to append, in order.</summary>
    public List<MirrorBatch> Take(SourceRead read, DateTimeOffset now)
    {
        if (read.IsInterrupted)
        {
            IsReading = false;
            IsVerified = false;
        }

        List<MirrorBatch> batches = IsReading && Verify(read) ? Encode(read, now) : [];
        if (read.IsTruncated)
        {
            Stop($"the source was truncated ({read.Error}): {CopyAgain}");
        }
        else if (read.Error is not null)
        {
            Pause(read.Error);
        }
        else if (IsReading && read.End == _end)
        {
            _error = null;
        }

        return batches;
    }

    public void OnAppended() => _error = IsReading ? null : _error;

    /// <summary>Another process has appended first. This one stands by for as long as the target's end keeps moving.</summary>
    public void OnConflict()
    {
        IsReading = false;
        _hasCompetitor = true;
        _error = null;
    }

    public void Pause(string? error = null)
    {
        IsReading = false;
        _error = error ?? _error;
    }

    private void Stop(string reason)
    {
        IsReading = false;
        _stopReason ??= reason;
    }

    private void RaiseCaughtUp(DateTimeOffset time) => CaughtUp = time > CaughtUp ? time : CaughtUp;

    private bool Verify(SourceRead read)
    {
        switch (_check?.Add(read, _source?.Stable ?? long.MaxValue))
        {
            case TailVerdict.Matches:
                _check = null;
                IsVerified = true;
                break;
            case TailVerdict.Superseded:
                _superseded = _check.Tail;
                Pause();
                break;
            case TailVerdict.KeyIsGone:
                Stop($"the source was truncated, or has expired a tombstone for the key at offset {_check.From}: {AcceptOldKeys}");
                break;
            case TailVerdict.Differs:
                Stop($"the source was truncated, and differs from the copy between offsets {_check.From} and {_next}: {CopyAgain}");
                break;
        }

        return IsVerified;
    }

    private List<MirrorBatch> Encode(SourceRead read, DateTimeOffset now)
    {
        List<SourceRecord> records = read.Records;
        if (records.FindIndex(static one => !MirrorBatch.Fits(one.Record)) is >= 0 and var oversized)
        {
            Stop($"the record at offset {records[oversized].Record.Offset} exceeds {BatchLimits.BytesMax} bytes or "
                + $"{BatchLimits.EntryHeadersMax} headers: delete it on the source, then use --skip-lost");
            records = records[..oversized];
        }

        List<MirrorBatch> batches = [];
        foreach (MirrorBatch batch in MirrorBatch.Encode(_next, records, IsReading ? read.End : null))
        {
            if (batch.HasGap && !skipsLost && now - CaughtUp > _tombstoneRetention)
            {
                Stop($"the copy is more than delete.retention.ms behind, and may miss tombstones after offset {_next}: {AcceptOldKeys}");
                break;
            }

            batches.Add(batch);
            _next = batch.To;
        }

        return batches;
    }
}
