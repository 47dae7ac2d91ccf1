using Walrus.Broker.Frontends.Native.Commands;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>
/// An in-flight request, with the window capacity and the memory lease that it holds until its response is written. Only the write loop
/// awaits <c>Reply</c>, and only once.
/// </summary>
internal readonly record struct PendingReply(
    ValueTask<Reply> Reply, RequestCost RequestCost, int ReplyBytesReserved, long StartedAt, MemoryLease? Lease);
