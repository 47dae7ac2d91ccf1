namespace Walrus.Client;

/// <summary>A pool of reusable request objects. It holds at most <see cref="Limits.ClientPooledRequestsMax"/>.</summary>
internal sealed class RequestPool
{
    private readonly FreeList<SingleRequest> _idle = new(Limits.ClientPooledRequestsMax);

    public SingleRequest Rent() => _idle.Take() ?? new SingleRequest(this);

    public void Return(SingleRequest request) => _ = _idle.Keep(request);
}
