namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>Decides at which ticks an open page is polled. A poll visits every topic, so a large cluster is polled less often.</summary>
internal sealed class PollPacer(int initialChangeCount)
{
    private const int TopicsPerTick = 400;
    private const int IntervalTicksMax = 5;

    /// <summary>The first poll after a user's change can still get the cached sample from before it.</summary>
    private const int PollsAfterChange = 3;

    private int _changeCount = initialChangeCount;
    private int _urgentPolls = 1;
    private int _ticksSincePoll;

    /// <summary>Advances by one tick, and returns whether to poll.</summary>
    public bool Tick(int topicCount, int changeCount)
    {
        if (changeCount != _changeCount)
        {
            (_changeCount, _urgentPolls) = (changeCount, PollsAfterChange);
        }

        if (_urgentPolls == 0 && ++_ticksSincePoll < Math.Min(topicCount / TopicsPerTick, IntervalTicksMax))
        {
            return false;
        }

        (_urgentPolls, _ticksSincePoll) = (Math.Max(0, _urgentPolls - 1), 0);
        return true;
    }
}
