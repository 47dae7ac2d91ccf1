using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers;

/// <summary>Closes connections with a timeout, so that a peer that does not read cannot keep them open.</summary>
internal static class ConnectionEnding
{
    /// <summary>Timeout for sending buffered data on close, after which the connection is aborted.</summary>
    public static readonly TimeSpan CloseMax = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Closes a connection. If <paramref name="isOrderly"/> is true, first flushes pending data for up to
    /// <see cref="CloseMax"/>. Otherwise aborts the connection.
    /// </summary>
    public static async Task CloseAsync(ConnectionContext connection, bool isOrderly, TimeProvider time)
    {
        if (!isOrderly)
        {
            connection.Abort(new ConnectionAbortedException("The link has ended."));
        }

        Task closing = connection.DisposeAsync().AsTask();
        try
        {
            await closing.WaitAsync(CloseMax, time);
        }
        catch (TimeoutException)
        {
            connection.Abort(new ConnectionAbortedException("The peer does not read."));
            await closing;
        }
    }

    /// <summary>True if pending data should be flushed before closing.</summary>
    public static bool IsOrderly(LinkEndReason reason) => reason == LinkEndReason.Stopping;
}
