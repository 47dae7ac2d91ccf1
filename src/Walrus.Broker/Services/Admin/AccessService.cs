using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Services;

/// <summary>
/// Changes users and grants for all front ends. A change is a compare-and-set on the table's version. It is planned against an
/// up-to-date table, and planned again when another change commits first.
/// </summary>
internal sealed class AccessService(
    IClusterView view, MetadataUpdater metadata, Func<CancellationToken, ValueTask<bool>> catchUp)
{
    private static readonly BrokerError TimedOut = BrokerError.OutcomeUnknown("the metadata leader did not respond in time");

    private Task _previous = Task.CompletedTask;

    /// <summary>Applies a patch from the native protocol or the HTTP API, and audits it.</summary>
    public async ValueTask<BrokerError?> ApplyAsync(ClientSession session, AccessPatch patch, AuditLog audit)
    {
        string? problem = null;
        BrokerError? error = await UpdateAsync(session, state =>
        {
            (ImmutableArray<AccessChange> changes, problem) = AccessMapper.Read(patch, state.Access, state.Level);
            return problem is null ? changes : [];
        });
        if (problem is null && error is null)
        {
            audit.Changed(session, AccessMapper.Describe(patch));
        }

        return problem is null ? error : BrokerError.Invalid(AccessErrors.InvalidAccess(problem));
    }

    /// <summary>
    /// Applies the changes that <paramref name="plan"/> returns for the current metadata. The plan may run repeatedly. Returns null on
    /// success. <paramref name="session"/> is null for a change by the embedding process.
    /// </summary>
    public async Task<BrokerError?> UpdateAsync(ClientSession? session, Func<ClusterMetadata, ImmutableArray<AccessChange>> plan)
    {
        using CancellationTokenSource timeout = metadata.StartTimeout();
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await Interlocked.Exchange(ref _previous, done.Task); // In parallel, n updates would take n² proposals.
            while (!timeout.IsCancellationRequested && await catchUp(timeout.Token))
            {
                ClusterMetadata state = view.State;
                ImmutableArray<AccessChange> changes = plan(state);
                BrokerError? error = changes.IsEmpty ? null
                    : LocksOut(session, state.Access, changes) ? BrokerError.Rejected(MetadataResult.Refuse(MetadataError.NoAdministrator))
                    : (await metadata.ProposeAsync(new ChangeAccess(state.Access.Version, changes), timeout.Token)).Error;
                if (error?.Refusal != MetadataError.AccessChanged)
                {
                    return error;
                }
            }

            return TimedOut;
        }
        catch (OperationCanceledException)
        {
            return TimedOut;
        }
        finally
        {
            done.SetResult();
        }
    }

    /// <summary>
    /// Whether the changes remove the last administrator password. Only an administrator that has logged in without a password may do
    /// that. The rule is checked before proposing, because replicas of every release must apply a committed command identically.
    /// </summary>
    private static bool LocksOut(ClientSession? session, AccessTable before, ImmutableArray<AccessChange> changes)
    {
        AccessTable after = AccessChanges.Apply(before, before.Version, changes).Table;
        return after.Mode == AccessMode.Required && HasPassword(before) && !HasPassword(after)
            && !(session is { User: { } user, Terms.UsedPassword: false } && after.Users.GetValueOrDefault(user)?.IsAdministrator == true);

        static bool HasPassword(AccessTable table) => table.Users.Values.Any(static one => one.IsAdministrator && !one.Credentials.IsEmpty);
    }
}
