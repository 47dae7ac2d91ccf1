using System.ComponentModel;

namespace Walrus;

/// <summary>
/// Pauses between attempts to connect: they double from <paramref name="min"/> to <paramref name="max"/>, each shortened by up to a half, so that
/// callers that lost one server together do not return together. Not thread-safe.
/// </summary>
/// <param name="min">The first step.</param>
/// <param name="max">The longest step.</param>
/// <param name="random">Returns a number from 0 to 1.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Backoff(TimeSpan min, TimeSpan max, Func<double> random)
{
    private TimeSpan? _next;

    /// <summary>The pause after one more failure; the first again when the connection that ended <paramref name="wasStable"/>.</summary>
    public TimeSpan Next(bool wasStable = false)
    {
        TimeSpan step = wasStable ? min : _next ?? min;
        _next = step >= max / 2 ? max : step * 2;
        return step * (1 - (random() / 2));
    }

    /// <summary>Makes the next failure the first again.</summary>
    public void Reset() => _next = null;
}
