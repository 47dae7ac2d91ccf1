using System.ComponentModel;

namespace Walrus.Client;

/// <summary>
/// Processes entries for <see cref="WalrusServiceCollectionExtensions.AddWalrusConsumer"/>. The handler is resolved in a new scope for each
/// entry.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IWalrusHandler
{
    /// <summary>
    /// Processes an entry. If the method returns, the entry is acknowledged. If it throws, the entry is retried after a delay, and
    /// eventually moved to the dead-letter topic. Delivery is at least once, so the handler must be idempotent.
    /// </summary>
    /// <param name="entry">The delivery. A release or a reject takes effect when the method returns.</param>
    /// <param name="cancellationToken">Cancelled at application shutdown. The entry is then released for redelivery.</param>
    Task HandleAsync(Delivery entry, CancellationToken cancellationToken);
}
