using System.Diagnostics;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>The commands that administer native consumer groups.</summary>
internal sealed class GroupCommands(GroupAdminService groups, Authorizer authorizer) : ICommandHandler
{
    public IEnumerable<RequestKind> Kinds => [RequestKind.Groups, RequestKind.Group, RequestKind.Seek, RequestKind.Forget];

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => request.Kind switch
    {
        RequestKind.Groups => ListAsync(session, request.Topic),
        RequestKind.Group => Reply.JsonAsync(groups.DescribeAsync(request.Topic, request.Group!.Group), ProtocolJson.Default.GroupDocument),
        RequestKind.Seek => Reply.OfAsync(groups.SeekAsync(request.Topic, request.Group!)),
        RequestKind.Forget => Reply.OfAsync(groups.DeleteAsync(request.Topic, request.Group!.Group)),
        _ => throw new UnreachableException(),
    };

    private ValueTask<Reply> ListAsync(ClientSession session, TopicName topic) => Reply.OfAsync(groups.ListAsync(topic), all => Reply.Json(
        new GroupsDocument(topic.Value, [.. all.Where(group => authorizer.Shows(session, group)).Select(static group => group.Value)]),
        ProtocolJson.Default.GroupsDocument));
}
