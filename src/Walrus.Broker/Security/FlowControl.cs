using Walrus.Broker.Memory;

namespace Walrus.Broker.Security;

/// <summary>Admission control for all front ends: waits for the user's quota, then for memory.</summary>
internal sealed record FlowControl(Authorizer Authorizer, QuotaTracker Quotas, ClientMemory Memory)
{
    /// <summary>Call before receiving the body. Returns null for a small request. A throttled user holds no memory.</summary>
    public async ValueTask<MemoryLease?> AdmitRequestAsync(
        ClientSession session, long bytes, bool isProduce, CancellationToken cancellationToken)
    {
        if (isProduce)
        {
            await Quotas.WaitAsync(session, QuotaKind.Produce, cancellationToken);
        }

        return bytes > ClientMemory.UncountedBytes
            ? await Memory.Requests(Authorizer.NeedsLogin(session)).AcquireAsync(bytes, cancellationToken)
            : null;
    }

    /// <summary>Call before reading records, with the expected size of the response. Returns null for a small one.</summary>
    public async ValueTask<MemoryLease?> AdmitReadAsync(ClientSession session, long bytes, CancellationToken cancellationToken)
    {
        await Quotas.WaitAsync(session, QuotaKind.Fetch, cancellationToken);
        return bytes > ClientMemory.UncountedBytes && !Authorizer.NeedsLogin(session)
            ? await Memory.Responses.AcquireAsync(bytes, cancellationToken)
            : null;
    }
}
