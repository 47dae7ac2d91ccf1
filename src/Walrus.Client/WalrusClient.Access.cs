using Walrus.Protocol;

namespace Walrus.Client;

public sealed partial class WalrusClient
{
    /// <summary>Returns the access mode, users and grants.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<AccessDocument> AccessAsync(CancellationToken cancellationToken = default) =>
        AskAsync(RequestKind.Access, default, ProtocolJson.Default.AccessDocument, cancellationToken);

    /// <summary>Returns the access mode, users and grants as raw JSON.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<string> AccessJsonAsync(CancellationToken cancellationToken = default) =>
        AskTextAsync(RequestKind.Access, default, cancellationToken);

    /// <summary>Changes users and grants atomically.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task ChangeAccessAsync(AccessPatch change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        return Submit(_pipeline.Rent().AsAccess(change), cancellationToken).AsTask().AsTask();
    }
}
