namespace Walrus.Client;

/// <summary>
/// Deals with entries of a consumer group, for <see cref="WalrusServiceCollectionExtensions.AddWalrusConsumer"/>. Each entry has a handler of its own, in a
/// scope of its own.
/// </summary>
public interface IWalrusHandler
{
    /// <summary>
    /// Deals with an entry, which is acknowledged when this returns. When it throws, the entry comes again after a pause, and after some tries goes to the dead
    /// letters. It may come again in any case, also to another consumer: when this program is killed, or a node of the cluster.
    /// </summary>
    /// <param name="entry">
    /// The entry. What becomes of it is said by returning or throwing: call neither <see cref="Delivery.AckAsync"/> nor <see cref="Delivery.ReleaseAsync"/>.
    /// </param>
    /// <param name="cancellationToken">Cancelled when the application stops: then the entry is given back.</param>
    Task HandleAsync(Delivery entry, CancellationToken cancellationToken);
}
