using System.Runtime.InteropServices;

namespace Walrus.Client;

/// <summary>An asynchronous lock for each number, which callers get in the order of their calls. Thread-safe.</summary>
internal sealed class Turns
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(int, long), List<Turn>> _lines = [];

    /// <summary>Joins a line. The caller must dispose the turn, whether or not it has become ready.</summary>
    public Turn Join((int, long) line)
    {
        lock (_gate)
        {
            List<Turn> turns = CollectionsMarshal.GetValueRefOrAddDefault(_lines, line, out _) ??= new(capacity: 1);
            Turn turn = new(this, line, mustWait: turns.Count > 0);
            turns.Add(turn);
            return turn;
        }
    }

    private void Leave((int, long) line, Turn turn)
    {
        lock (_gate)
        {
            if (!_lines.TryGetValue(line, out List<Turn>? turns) || !turns.Remove(turn))
            {
                return;
            }

            if (turns is [var next, ..])
            {
                next.Start();
            }
            else
            {
                _lines.Remove(line);
            }
        }
    }

    internal sealed class Turn(Turns owner, (int, long) line, bool mustWait) : IDisposable
    {
        private readonly TaskCompletionSource? _ready = mustWait ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;

        /// <summary>Completes when all earlier turns of the line have been disposed.</summary>
        public Task Ready => _ready?.Task ?? Task.CompletedTask;

        public void Start() => _ready?.TrySetResult();

        public void Dispose() => owner.Leave(line, this);
    }
}
