namespace Walrus.Cluster.Metadata;

/// <summary>Proposes metadata changes through Raft.</summary>
public interface IMetadataProposer
{
    /// <summary>
    /// Proposes a command and waits until it is applied <b>locally</b>. Follows Raft leader changes until cancelled, and has no other
    /// timeout. Does not retry after <see cref="ProposalStatus.Unknown"/>; the caller may check the state and propose again.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. The command may still be applied.</exception>
    ValueTask<ProposalOutcome> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken);
}

/// <summary>The status of a metadata proposal.</summary>
public enum ProposalStatus
{
    /// <summary>Committed. The state machine may still have rejected the command.</summary>
    Applied = 0,

    /// <summary>Never committed: the node is stopping, the command is too large, or the format level is too low.</summary>
    Rejected = 1,

    /// <summary>The command may or may not be applied.</summary>
    Unknown = 2,
}

/// <summary>
/// The result of a proposal. <paramref name="Result"/> is set if the command was committed, or was rejected because the format level is too
/// low. Otherwise it is null.
/// </summary>
public readonly record struct ProposalOutcome(ProposalStatus Status, MetadataResult? Result)
{
    /// <summary>The command requires a higher format level.</summary>
    public static ProposalOutcome LevelTooLow { get; } = new(ProposalStatus.Rejected, MetadataResult.Reject(MetadataError.LevelTooLow));

    /// <summary>True if the command was applied, now or earlier.</summary>
    public bool IsSuccess => Result is { IsSuccess: true };

    /// <summary>Describes the failure for a log message.</summary>
    public string Describe() => Result is null ? Status.ToString() : MetadataErrorTexts.Describe(Result);
}
