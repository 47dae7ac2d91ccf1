using Walrus.Protocol;

namespace Walrus.Mirroring;

internal enum TailVerdict
{
    /// <summary>More of the source must be read.</summary>
    Pending,

    Matches,

    /// <summary>Compaction has replaced the last record. The search has read past the copy's end, so reading must start again.</summary>
    Superseded,

    /// <summary>The source has neither the last record nor a later one with its key.</summary>
    KeyIsGone,

    Differs,
}

/// <summary>
/// Detects a source that was truncated and has grown again. The source must still have the copy's last record, and no record between
/// that one and the copy's <paramref name="end"/>.
/// </summary>
internal sealed class TailCheck(LogTail tail, long end, long sourceStart, bool isCompacted, bool searchesKey)
{
    private RecordDigest? _expected = tail.Last?.Offset >= sourceStart ? tail.Last : null;
    private uint? _soughtKey;
    private bool _hasExtraRecord;

    public LogTail Tail => tail;

    /// <summary>The offset from which the source must be read.</summary>
    public long From => Math.Max(tail.Last?.Offset ?? tail.Start, sourceStart);

    /// <summary>Checks the next records. <paramref name="stable"/> is a recent last stable offset of the source.</summary>
    public TailVerdict Add(SourceRead read, long stable)
    {
        foreach ((BatchRecord record, _) in read.Records)
        {
            if (Add(record, stable) is var verdict and not TailVerdict.Pending)
            {
                return verdict;
            }
        }

        return !(read.End >= end) ? TailVerdict.Pending
            : !MayBeMissing() || _hasExtraRecord ? TailVerdict.Differs
            : _soughtKey is null ? TailVerdict.Matches
            : TailVerdict.KeyIsGone;
    }

    private TailVerdict Add(in BatchRecord record, long stable)
    {
        long offset = record.Offset.Value;
        if (_expected is { } expected && expected.Offset == offset)
        {
            _expected = null;
            return RecordDigest.Of(record) == expected ? TailVerdict.Pending : TailVerdict.Differs;
        }

        if (!MayBeMissing())
        {
            return TailVerdict.Differs;
        }

        if (offset < end)
        {
            // The target's compaction can have removed these records, but only if a tombstone is the last of them.
            _hasExtraRecord = !isCompacted || record.Value is not null;
            return TailVerdict.Pending;
        }

        return _hasExtraRecord ? TailVerdict.Differs
            : _soughtKey is null ? TailVerdict.Matches
            : _soughtKey == RecordDigest.KeyOf(record) ? TailVerdict.Superseded
            : offset >= stable ? TailVerdict.KeyIsGone
            : TailVerdict.Pending;
    }

    /// <summary>Is called once the source is past the expected record. If that was absent, the search for its key begins.</summary>
    private bool MayBeMissing()
    {
        bool isExplained = _expected is null || isCompacted;
        if (searchesKey)
        {
            _soughtKey ??= _expected?.LiveKey;
        }

        _expected = null;
        return isExplained;
    }
}
