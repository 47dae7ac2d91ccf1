using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Memory;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>A request in flight: its answer, and what it holds of the window until that is written.</summary>
/// <param name="Reply">Awaited once, by the responder.</param>
/// <param name="RequestCost">What was admitted.</param>
/// <param name="ReplyBytesReserved">Bytes of answers that it is counted with.</param>
/// <param name="StartedAt">The <see cref="TimeProvider"/>'s timestamp at which it was started.</param>
/// <param name="Lease">Its share of the memory budget: for the request if it is large, or for the expected records.</param>
internal readonly record struct PendingReply(ValueTask<Reply> Reply, RequestCost RequestCost, int ReplyBytesReserved, long StartedAt, MemoryLease? Lease);
