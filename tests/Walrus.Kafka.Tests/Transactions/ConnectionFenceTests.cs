using Walrus.Kafka.Transactions;

namespace Walrus.Kafka.Tests.Transactions;

/// <summary>
/// Explores every interleaving of a producer that ends three transactions and abandons up to four connections, with delayed requests and
/// coordinator failovers. A request must never end a later transaction than its own.
/// </summary>
public sealed class ConnectionFenceTests
{
    private const int Transactions = 3;
    private const int Connections = 5;

    [Fact]
    public void Fence_InEveryInterleaving_KeepsADelayedEndOutOfLaterTransactions()
    {
        HashSet<State> states = Explore(isFenced: true);

        states.ShouldNotContain(static state => state.IsTorn);
        states.ShouldContain(static state => state.Transaction == Transactions && state.Connection == Connections);
    }

    [Fact]
    public void Model_WithoutTheFence_TearsATransaction() => Explore(isFenced: false).ShouldContain(static state => state.IsTorn);

    [Fact]
    public void Fence_OnANewConnection_AcceptsTheSecondAttempt()
    {
        (ConnectionFence next, bool isAccepted) = new ConnectionFence(IdOf(1)).Check(IdOf(2));

        isAccepted.ShouldBeFalse();
        next.Check(IdOf(2)).IsAccepted.ShouldBeTrue();
    }

    private static Guid IdOf(int connection) => new(connection, 0, 0, new byte[8]);

    private static HashSet<State> Explore(bool isFenced)
    {
        HashSet<State> seen = [];
        Stack<State> pending = new([new State(Connection: 1)]);
        while (pending.TryPop(out State state))
        {
            if (seen.Add(state))
            {
                Successors(state, isFenced).ForEach(pending.Push);
            }
        }

        return seen;
    }

    private static List<State> Successors(State state, bool isFenced)
    {
        List<State> next = [state with { Fence = default }];
        if (state.Transaction < Transactions && !state.IsTorn)
        {
            // The producer's request is handled and its response arrives. A rejected request is repeated.
            (State handled, bool isAccepted) = Handle(state, state.Connection, state.Transaction, state.IsEnding, isFenced);
            next.Add(!isAccepted ? handled
                : handled with { IsEnding = !state.IsEnding, Transaction = state.Transaction + (state.IsEnding ? 1 : 0) });

            // The request times out, and stays in flight on the abandoned connection.
            if (state.Connection < Connections)
            {
                int request = 1 + (2 * state.Transaction) + (state.IsEnding ? 1 : 0);
                next.Add(state with { Connection = state.Connection + 1, Delayed = state.Delayed | (request << (4 * state.Connection)) });
            }
        }

        for (int connection = 1; connection < state.Connection; connection++)
        {
            if (((state.Delayed >> (4 * connection)) & 15) - 1 is >= 0 and var request)
            {
                State delivered = state with { Delayed = state.Delayed & ~(15 << (4 * connection)) };
                next.Add(Handle(delivered, connection, request / 2, isEnd: request % 2 == 1, isFenced).State);
            }
        }

        return next;
    }

    /// <summary>Handles AddPartitionsToTxn or EndTxn as <see cref="TransactionTable"/> does.</summary>
    private static (State State, bool IsAccepted) Handle(State state, int connection, int transaction, bool isEnd, bool isFenced)
    {
        if (!isEnd)
        {
            return (state with { IsOpen = true, Fence = new ConnectionFence(IdOf(connection)) }, true);
        }

        (ConnectionFence fence, bool isAccepted) = state.Fence.Check(isFenced ? IdOf(connection) : Guid.Empty);
        return !state.IsOpen ? (state, true)
            : !isAccepted ? (state with { Fence = fence }, false)
            : (state with { Fence = fence, IsOpen = false, IsTorn = state.IsTorn || (transaction < state.Transaction && state.IsEnding) },
                true);
    }

    /// <param name="Connection">The producer's connection.</param>
    /// <param name="Transaction">The producer's transaction.</param>
    /// <param name="IsEnding">Whether the producer has added a partition, so that its next request is EndTxn.</param>
    /// <param name="Delayed">Four bits for the request on each abandoned connection, or 0 once it has arrived.</param>
    /// <param name="IsOpen">Whether the coordinator has an open transaction.</param>
    /// <param name="Fence">The coordinator's fence.</param>
    /// <param name="IsTorn">Whether a request has ended a later transaction that had records.</param>
    private readonly record struct State(
        int Connection, int Transaction = 0, bool IsEnding = false, int Delayed = 0, bool IsOpen = false, ConnectionFence Fence = default,
        bool IsTorn = false);
}
