using System.Buffers;
using System.Text;
using Walrus.Broker.Node.KafkaGroups;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Kafka;
using Walrus.Peers;

namespace Walrus.Broker.Frontends.Kafka.Groups;

/// <summary>Dispatches group requests that do not come from a local client. The node that received them has authorized them.</summary>
internal sealed class RelayTarget(KafkaDispatcher dispatcher, TimeProvider time) : IRelayTarget
{
    private const short CommitVersion = 2;

    public async ValueTask<BrokerError?> CommitAsync(string group, IReadOnlyList<TopicItems<CommittedPosition>> positions)
    {
        // The first FindCoordinator request creates the internal group topic.
        _ = await ExecuteAsync(ApiKey.FindCoordinator, to => to.Text(group));
        OffsetCommitRequest request = new(group, new MemberReference("", null, -1), positions);
        KafkaError error = KafkaError.NotCoordinator;
        for (long began = time.GetTimestamp(); time.GetElapsedTime(began) < Limits.RouteWaitMax;)
        {
            KafkaReader from = new(await ExecuteAsync(ApiKey.OffsetCommit, request.Write), CommitVersion, isFlexible: false);
            error = OffsetCommitResponse.Read(ref from)
                .Topics.SelectMany(static topic => topic.Partitions)
                .Select(static partition => partition.Error)
                .FirstOrDefault(static error => error != KafkaError.None);
            if (error is not (KafkaError.NotCoordinator or KafkaError.CoordinatorLoading or KafkaError.CoordinatorNotAvailable))
            {
                return error == KafkaError.None ? null : BrokerError.Invalid($"cannot commit the offsets of group {group}: {error}");
            }

            await Task.Delay(Limits.PlacementPause, time, CancellationToken.None);
        }

        return BrokerError.Unavailable($"group {group} has no coordinator: {error}");
    }

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        byte[] bytes = request.Payload.ToArray(); // Copied, because a JoinGroup can wait for minutes.
        int hostBytes = bytes.Length > 0 ? bytes[0] + 1 : 1;
        if (bytes.Length < hostBytes || !RequestHeader.TryRead(bytes.AsMemory(hostBytes), out RequestHeader header, out KafkaReader from))
        {
            return PeerReply.Refuse(GroupRelay.NotReady, "The forwarded Kafka request has an invalid or unsupported header.");
        }

        object? fields = RequestReading.Read(header.Range.Key, ref from);
        if (fields is null || from.IsBroken)
        {
            return PeerReply.Refuse(GroupRelay.NotReady, "The forwarded Kafka request is malformed.");
        }

        ClientOrigin client = new(null, null) { HostText = Encoding.UTF8.GetString(bytes, 1, hostBytes - 1) };
        KafkaReply reply = await dispatcher.HandleAsync(new KafkaCall(header, fields, client, cancellationToken, cancellationToken)
        {
            IsRelayed = true,
            Session = new ClientSession(client.HostText, isSecure: false),
        });
        ArrayBufferWriter<byte> response = new();
        reply.Answer!.Write(new KafkaWriter(response, header.Version, header.Range.IsFlexible(header.Version)));
        return PeerReply.Answer(new PeerPayload(response.WrittenMemory));
    }

    /// <summary>Executes a request that this node originates, and returns the encoded response body.</summary>
    private async ValueTask<byte[]> ExecuteAsync(ApiKey key, WriteFields write)
    {
        RequestHeader header = new(ApiVersionTable.Find((short)key)!.Value, key == ApiKey.OffsetCommit ? CommitVersion : (short)0, 0, null);
        ArrayBufferWriter<byte> frame = new();
        header.Write(frame);
        write(new KafkaWriter(frame, header.Version, isFlexible: false));
        _ = RequestHeader.TryRead(frame.WrittenMemory, out _, out KafkaReader from);
        ClientOrigin client = new(null, null);
        KafkaReply reply = await dispatcher.HandleAsync(
            new KafkaCall(header, RequestReading.Read(key, ref from)!, client, CancellationToken.None, CancellationToken.None)
            {
                Frame = frame.WrittenMemory,
                Session = new ClientSession(client.HostText, isSecure: false),
            });
        ArrayBufferWriter<byte> response = new();
        reply.Answer!.Write(new KafkaWriter(response, header.Version, isFlexible: false));
        return response.WrittenSpan.ToArray();
    }

    private delegate void WriteFields(KafkaWriter to);
}
