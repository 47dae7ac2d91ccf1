using System.Diagnostics;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>ACCESS lists or changes users and grants.</summary>
internal sealed class AccessCommands(AccessService access, TopicLookup lookup) : ICommandHandler
{
    public IEnumerable<RequestKind> Kinds => [RequestKind.Access, RequestKind.SetAccess];

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => request.Kind switch
    {
        RequestKind.Access => DescribeAsync(),
        RequestKind.SetAccess => Reply.OfAsync(access.ApplyAsync(session, request.Access!)),
        _ => throw new UnreachableException(),
    };

    private async ValueTask<Reply> DescribeAsync()
    {
        if (await lookup.CatchUpAsync() is { } stale)
        {
            return Reply.Of(stale);
        }

        return Reply.Json(access.Describe(), ProtocolJson.Default.AccessDocument);
    }
}
