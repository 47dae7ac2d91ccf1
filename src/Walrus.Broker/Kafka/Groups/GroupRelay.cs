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
internal sealed class GroupRelay(TimeProvider time) : IPeerRequestHandler
{
    private const short CommitVersion = 2;

    private static readonly MessageKind Kind = new(3);
    private static readonly RefusalCode NotReady = new(RefusalCode.ServicesFrom);

    private PeerNetwork? _network;
    private KafkaDispatcher? _dispatcher;

    /// <summary>What other nodes ask of it.</summary>
    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Groups, Kind, this);

    /// <summary>From here on others are reached by <paramref name="network"/>.</summary>
    public void Join(PeerNetwork network) => Volatile.Write(ref _network, network);

    /// <summary>From here on <paramref name="dispatcher"/> carries out what others send.</summary>
    public void Serve(KafkaDispatcher dispatcher) => Volatile.Write(ref _dispatcher, dispatcher);

    /// <summary>The answer of another node; null when there is none, and the client has to ask again.</summary>
    public async ValueTask<IKafkaAnswer?> AskAsync(NodeId node, KafkaCall call, TimeSpan timeout)
    {
        if (Volatile.Read(ref _network)?.Find(node) is not { } link)
        {
            return null;
        }

        byte[] host = Encoding.UTF8.GetBytes(call.Client.HostText);
        PeerPayload question = new((byte[])[(byte)host.Length, .. host], call.Frame);
        if (question.Length > Limits.PeerFrameBytesMax)
        {
            return null; // The client has to send it to the coordinator itself.
        }

        try
        {
            using PeerAnswer answer = await link.RequestAsync(ClusterChannels.Groups, Kind, question, timeout, call.Hurry);
            return answer.IsAnswered ? new RelayedAnswer(answer.Payload.ToArray()) : null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>
    /// What another node answers to <paramref name="request"/>, which stands in the place of the client's and has its version; null when there is no answer.
    /// </summary>
    public async ValueTask<TAnswer?> AskAsync<TAnswer>(NodeId node, KafkaCall call, IKafkaRequest request, ReadItem<TAnswer> read)
        where TAnswer : class
    {
        RequestHeader header = call.Header;
        ArrayBufferWriter<byte> frame = new();
        header.Write(frame);
        request.Write(new KafkaWriter(frame, header.Version, header.Range.IsFlexible(header.Version)));
        if (await AskAsync(node, call with { Frame = frame.WrittenMemory }, Limits.RouteWaitMax) is not RelayedAnswer relayed)
        {
            return null;
        }

        KafkaReader from = new(relayed.Bytes, header.Version, header.Range.IsFlexible(header.Version));
        TAnswer answer = read(ref from);
        return from.IsBroken ? null : answer;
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

    private sealed record RelayedAnswer(byte[] Bytes) : IKafkaAnswer
    {
        public void Write(KafkaWriter to) => to.Raw(Bytes);
    }
}
