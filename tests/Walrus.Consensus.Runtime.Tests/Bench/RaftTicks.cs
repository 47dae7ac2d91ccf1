using Walrus.Testing;

namespace Walrus.Consensus.Runtime.Tests.Bench;

/// <summary>Advances the clock of Raft hosts tick by tick, without sleeping.</summary>
internal static class RaftTicks
{
    /// <summary>The length of a tick.</summary>
    public static TimeSpan Tick => RaftLimits.TickDefault;

    /// <summary>Completes when the host has looked at everything that it was given before. A host that has stopped has.</summary>
    public static Task<RaftResult> SettleAsync(this RaftHost host) => host.TransferLeadershipAsync(NodeId.None).Soon();

    /// <summary>
    /// Lets ticks pass until <paramref name="condition"/> holds. Their number says nothing: it may hang on a thread that hosts do not wait
    /// for, and thousands pass in a second.
    /// </summary>
    public static async Task UntilAsync(ManualTime time, Func<IEnumerable<RaftHost>> hosts, Func<bool> condition, string what)
    {
        long began = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(began) < Wait.Timeout)
        {
            for (int round = 0; round < 4; round++)
            {
                if (condition())
                {
                    return;
                }

                foreach (RaftHost host in hosts())
                {
                    await host.SettleAsync();
                }
            }

            time.Advance(Tick);
        }

        throw new InvalidOperationException($"{what} did not happen. {string.Join(" | ", hosts().Select(host => host.Status))}");
    }
}
