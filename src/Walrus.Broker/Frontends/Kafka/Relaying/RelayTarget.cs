using Walrus.Broker.Memory;
using Walrus.Broker.Security;
using Walrus.Cluster.Coordinators;
using Walrus.Kafka;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Relaying;

/// <summary>
/// Dispatches group and transaction requests that another node has forwarded or that the broker itself has issued. They are not authorized
/// again: the node that received the client's request has already done that.
/// </summary>
internal sealed class RelayTarget(KafkaDispatcher dispatcher) : IRelayTarget
{
    /// <inheritdoc/>
    public async ValueTask<ReadOnlyMemory<byte>> ExecuteAsync(ReadOnlyMemory<byte> frame) =>
        await DispatchAsync(Decode(frame, OriginOf(frame), CancellationToken.None)!.Value with { Frame = frame });

    /// <inheritdoc/>
    public async ValueTask<ReadOnlyMemory<byte>?> ExecuteRelayedAsync(
        RelayOrigin origin, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken) =>
        Decode(frame, origin, cancellationToken) is { } call
            ? await DispatchAsync(call with { IsRelayed = true }) : default(ReadOnlyMemory<byte>?);

    /// <summary>Names the client on whose behalf the broker sends a request, for the coordinator's audit log.</summary>
    private static RelayOrigin OriginOf(ReadOnlyMemory<byte> frame)
    {
        if (AuditScope.Current is not { } client)
        {
            return new(RelayOrigin.InternalHost);
        }

        bool isInternal = RequestHeader.TryRead(frame, out RequestHeader header, out _)
            && header.ClientId is RelayOrigin.RestoreClientId or RelayOrigin.MirrorClientId or RelayOrigin.OffsetsOnlyClientId;
        return new(
            isInternal ? RelayOrigin.InternalHost : $"/{client.Host}",
            Principal: client.User is { } user ? new(user, Subject: null, client.Host) : null);
    }

    private static KafkaCall? Decode(ReadOnlyMemory<byte> frame, RelayOrigin origin, CancellationToken cancellationToken)
    {
        ClientOrigin client = new(null, null) { HostText = origin.Host, Connection = origin.Connection };
        ClientSession session = new(origin.Principal?.Host ?? origin.Host, isSecure: false);
        if (origin.Principal is { } principal)
        {
            session.Enter(principal.User, new LoginTerms { Subject = principal.Subject, Groups = principal.TokenGroups });
        }

        return RequestHeader.TryRead(frame, out RequestHeader header, out KafkaReader from)
            && RequestReading.Read(header.Range.Key, ref from) is { } fields
            && !from.IsBroken
            ? new KafkaCall(header, fields, client, cancellationToken, cancellationToken) { Session = session }
            : null;
    }

    private async ValueTask<ReadOnlyMemory<byte>> DispatchAsync(KafkaCall call)
    {
        KafkaReply reply = await dispatcher.HandleAsync(call);
        short version = call.Header.Version;
        bool isFlexible = call.Header.Range.IsFlexible(version);
        return new MeasuredBytes(output => reply.Answer!.Write(new KafkaWriter(output, version, isFlexible))).Bytes;
    }
}
