using System.Runtime.InteropServices;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>
/// Makes the pipelined requests of one connection take effect in order. Per topic, appends and cursor reads exclude each other, and other
/// reads wait for appends. An exclusive request is a barrier for all topics. Not thread-safe.
/// </summary>
internal sealed class TopicOrder
{
    private readonly Dictionary<TopicName, Pending> _topics = [];
    private int _pending;
    private int _exclusive;

    /// <summary>Whether a request may start now, because it conflicts with none of the connection's in-flight requests.</summary>
    public bool MayStart(in RequestCost cost)
    {
        if (_exclusive > 0)
        {
            return cost.Effect == Effect.None;
        }

        return cost.Effect switch
        {
            Effect.None => true,
            Effect.Exclusive => _pending == 0,
            Effect.Append => _pending == 0 || PendingOf(cost.Topic).CursorReads == 0,
            _ => _pending == 0 || PendingOf(cost.Topic).Appends == 0,
        };
    }

    public void Started(in RequestCost cost) => Change(cost, 1);

    public void Finished(in RequestCost cost) => Change(cost, -1);

    private Pending PendingOf(TopicName topic) => _topics.GetValueOrDefault(topic);

    private void Change(in RequestCost cost, int by)
    {
        switch (cost.Effect)
        {
            case Effect.Exclusive:
                _exclusive += by;
                break;
            case Effect.Append or Effect.CursorRead:
                _pending += by;
                ref Pending topic = ref CollectionsMarshal.GetValueRefOrAddDefault(_topics, cost.Topic, out _);
                topic.Appends += cost.Effect == Effect.Append ? by : 0;
                topic.CursorReads += cost.Effect == Effect.CursorRead ? by : 0;
                if (topic is { Appends: 0, CursorReads: 0 })
                {
                    _topics.Remove(cost.Topic);
                }

                break;
        }
    }

    private struct Pending
    {
        public int Appends;
        public int CursorReads;
    }
}
