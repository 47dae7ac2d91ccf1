namespace Walrus.Client;

/// <summary>The broker has told the client to use another node.</summary>
internal sealed class NodeOutOfServiceException(PendingRequest? rejected) : Exception("the broker's disk is hung")
{
    /// <summary>A request that was not executed, and is resent to the next server.</summary>
    public PendingRequest? Rejected => rejected;
}
