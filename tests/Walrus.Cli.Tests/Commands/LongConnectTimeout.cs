namespace Walrus.Cli.Tests.Commands;

/// <summary>
/// The machine's clock, on which a token with a deadline expires only after <see cref="Wait.Timeout"/>. The CLI connects with such a token
/// and tries only once, so a stalled machine would otherwise fail any command.
/// </summary>
internal class LongConnectTimeout : TimeProvider
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, state is CancellationTokenSource && dueTime > TimeSpan.Zero ? Wait.Timeout : dueTime, period);
}
