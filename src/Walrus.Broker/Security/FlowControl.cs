using Walrus.Broker.Memory;

namespace Walrus.Broker.Security;

/// <summary>What every front end waits for before it receives a large request or reads records: the user's quota, then memory.</summary>
internal sealed record FlowControl(Authorizer Gate, QuotaTracker Quotas, ClientMemory Memory)
{
    /// <summary>Call before receiving the body. Returns null for a small request. A throttled user holds no memory.</summary>
    public async ValueTask<MemoryLease?> AdmitRequestAsync(ClientSession session, long bytes, bool isProduce, CancellationToken cancellationToken)
    {
        if (isProduce)
        {
            await Quotas.WaitAsync(session, QuotaKind.Produce, cancellationToken);
        }

        return bytes > ClientMemory.UncountedBytes ? await Memory.Requests(Gate.NeedsLogin(session)).AcquireAsync(bytes, cancellationToken) : null;
    }

    /// <summary>Call before reading records, with the expected size of the response. Returns null for a small one.</summary>
    public async ValueTask<MemoryLease?> AdmitReadAsync(ClientSession session, long bytes, CancellationToken cancellationToken)
    {
        await Quotas.WaitAsync(session, QuotaKind.Fetch, cancellationToken);
        return bytes > ClientMemory.UncountedBytes && !Gate.NeedsLogin(session) ? await Memory.Responses.AcquireAsync(bytes, cancellationToken) : null;
    }
}
