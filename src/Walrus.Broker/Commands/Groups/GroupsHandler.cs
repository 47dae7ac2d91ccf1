using System.Text.Json;
using Walrus.Broker.Access;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands.Groups;

/// <summary><c>GROUPS topic</c>: a topic's groups that the client may know of, sorted by name.</summary>
internal sealed class GroupsHandler(TopicLookup topics, ConsumerGroups groups, AccessGate gate) : ICommandHandler
{
    public RequestKind Kind => RequestKind.Groups;

    public ValueTask<Reply> HandleAsync(in Request request) => throw new InvalidOperationException("Which groups there are depends on the client.");

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => ListAsync(session, request.Topic);

    private async ValueTask<Reply> ListAsync(ClientSession session, TopicName name)
    {
        TopicSearch search = await topics.FindAsync(name);
        if (search.Topic is not { } topic)
        {
            return search.NotFound;
        }

        GroupAnswer list = await groups.ListAsync(topic.Id, CancellationToken.None);
        return list.Fate == CursorFate.Done
            ? Reply.Json(JsonSerializer.SerializeToUtf8Bytes(new GroupsDocument(name.Value, [.. list.Names.Where(group => gate.Shows(session, group)).Select(group => group.Value)]), ProtocolJson.Default.GroupsDocument))
            : GroupReplies.Failure(list.Fate, name, list.Reason);
    }
}
