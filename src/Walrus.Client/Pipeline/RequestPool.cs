namespace Walrus.Client;

/// <summary>A pool of reusable request objects. It holds at most <see cref="ClientPooledRequestsMax"/>.</summary>
internal sealed class RequestPool
{
    /// <summary>Idle request objects that a client keeps for reuse.</summary>
    private const int ClientPooledRequestsMax = 1_024;

    private readonly FreeList<SingleRequest> _idle = new(ClientPooledRequestsMax);

    public SingleRequest Rent() => _idle.Take() ?? new SingleRequest(this);

    public void Return(SingleRequest request) => _ = _idle.Keep(request);
}
