using Walrus.Storage.Topics.Cursors;

namespace Walrus.Storage;

/// <content>Tracks which delivered entries are processed. At-least-once delivery persists no position beyond those.</content>
public sealed partial class Cursor
{
    private readonly List<ConsumeLoop> _loops = [];

    /// <summary>The position at the last read request, with which a reader confirms what it was given before.</summary>
    private Offset _requested;

    /// <summary>Starts a read. A cancelled one also confirms the earlier entries, so that a graceful stop repeats none.</summary>
    private void BeginRead(ConsumeLoop? loop, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _requested = At;
            loop?.InFlight = null;
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>The cursor cannot tell which of several loops has called, so it finishes the entry of none.</summary>
    private ValueTask<AppendResult> StageCommit()
    {
        lock (_gate)
        {
            if (_loops.Count == 1)
            {
                ForgetInFlight(Offset.Zero);
            }

            _requested = At;
            return StageAndWait(Processed(At), isSeek: true);
        }
    }

    private ConsumeLoop AddLoop()
    {
        ConsumeLoop loop = new();
        lock (_gate)
        {
            _loops.Add(loop);
        }

        return loop;
    }

    /// <summary>Rewinds the cursor if the loop was left without finishing its entry.</summary>
    private void RemoveLoop(ConsumeLoop loop)
    {
        lock (_gate)
        {
            _ = _loops.Remove(loop);
            if (loop.InFlight is { } unfinished)
            {
                _position = Offset.Min(_position, unfinished);
            }
        }
    }

    /// <summary>Stops tracking the entries in flight from an offset on. The caller must hold <see cref="_gate"/>.</summary>
    private void ForgetInFlight(Offset from)
    {
        foreach (ConsumeLoop loop in _loops)
        {
            if (loop.InFlight >= from)
            {
                loop.InFlight = null;
            }
        }
    }

    /// <summary>Lowers a position to the oldest entry that a loop is processing. The caller must hold <see cref="_gate"/>.</summary>
    private Offset Processed(Offset position)
    {
        foreach (ConsumeLoop loop in _loops)
        {
            position = Offset.Min(position, loop.InFlight ?? position);
        }

        return Offset.Max(position, _log.Start);
    }
}
