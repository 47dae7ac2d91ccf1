namespace Walrus.Client;

/// <summary>
/// Processes entries for <see cref="WalrusServiceCollectionExtensions.AddWalrusConsumer"/>. The handler is resolved in a new scope for each
/// entry.
/// </summary>
public interface IWalrusHandler
{
    /// <summary>
    /// Processes an entry. Returning acknowledges it. Throwing retries it after a delay, and eventually dead-letters it. Delivery is at
    /// least once, so the handler must be idempotent.
    /// </summary>
    /// <param name="entry">The delivery. Do not acknowledge or release it yourself.</param>
    /// <param name="cancellationToken">Cancelled at application shutdown, which releases the entry.</param>
    Task HandleAsync(Delivery entry, CancellationToken cancellationToken);
}
