using Walrus.Testing.Assertions;

namespace Walrus.Testing.Processes;

/// <summary>The lines that a process writes to one stream. They are read at once, so the process never blocks on a full pipe.</summary>
public sealed class ProcessLines
{
    /// <summary>Bounds the memory for a process that keeps printing.</summary>
    public const int LinesMax = 20_000;

    private readonly Lock _gate = new();
    private readonly List<string> _lines = [];
    private readonly List<(Predicate<string> Match, TaskCompletionSource<string> Found)> _waiting = [];
    private bool _isEnded;

    public ProcessLines(StreamReader reader) => Ended = ReadAsync(reader);

    /// <summary>Completes when the stream ends, because the process has exited.</summary>
    public Task Ended { get; }

    /// <summary>All lines so far.</summary>
    public string Text
    {
        get
        {
            lock (_gate)
            {
                return string.Join('\n', _lines);
            }
        }
    }

    /// <summary>Returns the first matching line, and waits for it if necessary.</summary>
    /// <exception cref="InvalidOperationException">The stream ended without a match. The message has the output.</exception>
    public async Task<string> FindAsync(Predicate<string> match)
    {
        TaskCompletionSource<string> found = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_lines.Find(match) is { } line)
            {
                return line;
            }

            if (_isEnded)
            {
                throw NotFound();
            }

            _waiting.Add((match, found));
        }

        try
        {
            return await found.Task.WaitAsync(Wait.Timeout);
        }
        catch (TimeoutException timeout)
        {
            throw new TimeoutException($"The process did not print the expected line. It printed:\n{Text}", timeout);
        }
    }

    private async Task ReadAsync(StreamReader reader)
    {
        while (await reader.ReadLineAsync() is { } line)
        {
            lock (_gate)
            {
                if (_lines.Count < LinesMax)
                {
                    _lines.Add(line);
                }

                foreach ((Predicate<string> match, TaskCompletionSource<string> found) in _waiting)
                {
                    if (match(line))
                    {
                        found.TrySetResult(line);
                    }
                }
            }
        }

        lock (_gate)
        {
            _isEnded = true;
            foreach ((_, TaskCompletionSource<string> found) in _waiting)
            {
                found.TrySetException(NotFound());
            }
        }
    }

    private InvalidOperationException NotFound() => new($"The process exited without printing the expected line. It printed:\n{Text}");
}
