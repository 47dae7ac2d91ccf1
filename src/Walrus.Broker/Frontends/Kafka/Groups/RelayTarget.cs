using System.Buffers;
using System.Text;
using Walrus.Broker.Node.KafkaGroups;
using Walrus.Broker.Security;
using Walrus.Kafka;
using Walrus.Peers;

namespace Walrus.Broker.Frontends.Kafka.Groups;

/// <summary>Dispatches group requests that do not come from a local client. The node that received them has authorized them.</summary>
internal sealed class RelayTarget(KafkaDispatcher dispatcher) : IRelayTarget
{
    /// <inheritdoc/>
    public async ValueTask<ReadOnlyMemory<byte>> ExecuteAsync(ReadOnlyMemory<byte> frame) =>
        await DispatchAsync(Decode(frame, new ClientOrigin(null, null), CancellationToken.None)!.Value with { Frame = frame });

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        byte[] bytes = request.Payload.ToArray(); // Copied, because a JoinGroup can wait for minutes.
        int hostBytes = bytes.Length > 0 ? bytes[0] + 1 : 1;
        KafkaCall? call = bytes.Length < hostBytes ? null : Decode(
            bytes.AsMemory(hostBytes),
            new ClientOrigin(null, null) { HostText = Encoding.UTF8.GetString(bytes, 1, hostBytes - 1) },
            cancellationToken);
        return call is null
            ? PeerReply.Refuse(GroupRelay.NotReady, "The forwarded Kafka request is malformed or has an unsupported version.")
            : PeerReply.Answer(new PeerPayload(await DispatchAsync(call.Value with { IsRelayed = true })));
    }

    private static KafkaCall? Decode(ReadOnlyMemory<byte> frame, ClientOrigin client, CancellationToken cancellationToken) =>
        RequestHeader.TryRead(frame, out RequestHeader header, out KafkaReader from)
        && RequestReading.Read(header.Range.Key, ref from) is { } fields
        && !from.IsBroken
            ? new KafkaCall(header, fields, client, cancellationToken, cancellationToken)
            {
                Session = new ClientSession(client.HostText, isSecure: false),
            }
            : null;

    private async ValueTask<ReadOnlyMemory<byte>> DispatchAsync(KafkaCall call)
    {
        KafkaReply reply = await dispatcher.HandleAsync(call);
        ArrayBufferWriter<byte> response = new();
        reply.Answer!.Write(new KafkaWriter(response, call.Header.Version, call.Header.Range.IsFlexible(call.Header.Version)));
        return response.WrittenMemory;
    }
}
