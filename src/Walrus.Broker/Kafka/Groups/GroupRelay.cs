using System.Buffers;
using System.Text;
using Walrus.Broker.Access;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Peers;

namespace Walrus.Broker.Kafka.Groups;

/// <summary>
/// Carries requests about groups to the node that coordinates them: so any node answers, and a client that comes to the wrong one need not look for the right
/// one first. A request travels as the client sent it, behind the client's address; the answer comes back as the client gets it.
/// </summary>
internal sealed class GroupRelay(INodeCalls calls, TimeProvider time) : IPeerRequestHandler
{
    private const short CommitVersion = 2;

    private static readonly MessageKind Kind = new(3);
    private static readonly RefusalCode NotReady = new(RefusalCode.ServicesFrom);

    private KafkaDispatcher? _dispatcher;

    /// <summary>What other nodes ask of it.</summary>
    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Groups, Kind, this);

    /// <summary>From here on <paramref name="dispatcher"/> carries out what others send.</summary>
    public void Serve(KafkaDispatcher dispatcher) => Volatile.Write(ref _dispatcher, dispatcher);

    /// <summary>Sends the client's request frame to another node.</summary>
    public async ValueTask<NodeAnswer> ForwardAsync(NodeId node, KafkaCall call, TimeSpan timeout)
    {
        byte[] host = Encoding.UTF8.GetBytes(call.Client.HostText);
        PeerPayload request = new((byte[])[(byte)host.Length, .. host], call.Frame);
        if (request.Length > Limits.PeerFrameBytesMax)
        {
            return new NodeAnswer(NodeAnswerFate.NotTaken, default, "the request is too large to forward");
        }

        try
        {
            return await calls.AskAsync(node, ClusterChannels.Groups, Kind, request, timeout, call.Hurry);
        }
        catch (OperationCanceledException)
        {
            return new NodeAnswer(NodeAnswerFate.Lost, default, "the request was cancelled");
        }
    }

    /// <summary>Commits positions of a group from outside of it, on whichever node coordinates it. Null, or why it was not done.</summary>
    public async ValueTask<string?> CommitAsync(string group, IReadOnlyList<TopicItems<CommittedPosition>> positions)
    {
        if (Volatile.Read(ref _dispatcher) is not { } dispatcher)
        {
            return Protocol.ErrorTexts.Unavailable("this node does not serve Kafka's clients yet");
        }

        // The first question for a coordinator makes the topic of groups.
        _ = await AskAsync(dispatcher, ApiKey.FindCoordinator, to => to.Text(group));
        OffsetCommitRequest request = new(group, new MemberReference("", null, -1), positions);
        KafkaError error = KafkaError.NotCoordinator;
        for (long began = time.GetTimestamp(); time.GetElapsedTime(began) < Limits.RouteWaitMax;)
        {
            KafkaReader from = new(await AskAsync(dispatcher, ApiKey.OffsetCommit, request.Write), CommitVersion, isFlexible: false);
            error = OffsetCommitAnswer.Read(ref from).Topics.SelectMany(static topic => topic.Partitions).Select(static partition => partition.Error).FirstOrDefault(static error => error != KafkaError.None);
            if (error is not (KafkaError.NotCoordinator or KafkaError.CoordinatorLoading or KafkaError.CoordinatorNotAvailable))
            {
                return error == KafkaError.None ? null : $"the positions of group {group} were not taken: {error}";
            }

            await Task.Delay(Limits.PlacementPause, time, CancellationToken.None);
        }

        return Protocol.ErrorTexts.Unavailable($"group {group} has no coordinator: {error}");
    }

    /// <summary>The fields of the answer to a request that this node itself makes.</summary>
    private static async ValueTask<byte[]> AskAsync(KafkaDispatcher dispatcher, ApiKey key, WriteFields write)
    {
        RequestHeader header = new(ApiVersionTable.Find((short)key)!.Value, key == ApiKey.OffsetCommit ? CommitVersion : (short)0, 0, null);
        ArrayBufferWriter<byte> frame = new();
        header.Write(frame);
        write(new KafkaWriter(frame, header.Version, isFlexible: false));
        _ = RequestHeader.TryRead(frame.WrittenMemory, out _, out KafkaReader from);
        ClientOrigin client = new(null, null);
        KafkaReply reply = await dispatcher.HandleAsync(new KafkaCall(header, RequestReading.Read(key, ref from)!, client, CancellationToken.None, CancellationToken.None)
        {
            Frame = frame.WrittenMemory,
            Session = new ClientSession(client.HostText, isSecure: false),
        });
        ArrayBufferWriter<byte> answer = new();
        reply.Answer!.Write(new KafkaWriter(answer, header.Version, isFlexible: false));
        return answer.WrittenSpan.ToArray();
    }

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        byte[] bytes = request.Payload.ToArray(); // Members may wait for one another for minutes.
        int hostBytes = bytes.Length > 0 ? bytes[0] + 1 : 1;
        if (Volatile.Read(ref _dispatcher) is not { } dispatcher || bytes.Length < hostBytes || !RequestHeader.TryRead(bytes.AsMemory(hostBytes), out RequestHeader header, out KafkaReader from))
        {
            return PeerReply.Refuse(NotReady, "The request of a Kafka client cannot be carried out here.");
        }

        object? fields = RequestReading.Read(header.Range.Key, ref from);
        if (fields is null || from.IsBroken)
        {
            return PeerReply.Refuse(NotReady, "The request of a Kafka client cannot be read.");
        }

        ClientOrigin client = new(null, null) { HostText = Encoding.UTF8.GetString(bytes, 1, hostBytes - 1) };
        KafkaReply reply = await dispatcher.HandleAsync(new KafkaCall(header, fields, client, cancellationToken, cancellationToken) { IsRelayed = true, Session = new ClientSession(client.HostText, isSecure: false) });
        ArrayBufferWriter<byte> answer = new();
        reply.Answer!.Write(new KafkaWriter(answer, header.Version, header.Range.IsFlexible(header.Version)));
        return PeerReply.Answer(new PeerPayload(answer.WrittenMemory));
    }

    /// <summary>Writes the fields of a request.</summary>
    private delegate void WriteFields(KafkaWriter to);
}
