using System.Collections.Immutable;
using Walrus.Broker.Node.Identity;

namespace Walrus.Broker.Node.Joining;

internal sealed record JoinResponse
{
    /// <summary>The responder's cluster ID. Empty if it has no cluster yet.</summary>
    public required Guid Cluster { get; init; }

    /// <summary>True if the responder has an empty data directory and is itself waiting for a cluster.</summary>
    public bool IsWaiting { get; init; }

    /// <summary>True if the waiting responder is the first initial peer and intends to bootstrap the cluster.</summary>
    public bool Founds { get; init; }

    /// <summary>The reason for a rejection. Null on success.</summary>
    public string? Refusal { get; init; }

    /// <summary>True if the rejection is retriable.</summary>
    public bool MayPass { get; init; }

    /// <summary>
    /// Set if the node ID is registered with a data directory that was lost. The node may take over the ID by retrying with this
    /// incarnation number (its start counter).
    /// </summary>
    public long? ComeAs { get; init; }

    /// <summary>True if a node with this ID still appears alive. Retry briefly.</summary>
    public bool IsIdInUse { get; init; }

    /// <summary>How many times the registered node's data directory has been replaced by an empty one.</summary>
    public long StoreNumber { get; init; }

    /// <summary>True if the registration was rejected because it lacks a complete, valid login.</summary>
    public bool NeedsLogin { get; init; }

    /// <summary>The server's SCRAM challenge in response to <see cref="JoinRequest.Login"/>.</summary>
    public byte[]? LoginToken { get; init; }

    /// <summary>The shared secret for peer authentication, sent only after a registration. Null until the cluster has one.</summary>
    public SecretRecord? Secret { get; init; }

    /// <summary>The cluster's members, voters first.</summary>
    public ImmutableArray<PeerRecord> Members { get; init; } = [];
}
