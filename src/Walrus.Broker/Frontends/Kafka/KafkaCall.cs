using System.Net;
using Microsoft.AspNetCore.Connections;
using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Broker.Memory;
using Walrus.Broker.Security;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>A request with what its connection knows.</summary>
/// <param name="Header">Which request, in which version.</param>
/// <param name="Fields">The request that was read.</param>
/// <param name="Client">Where it comes from.</param>
/// <param name="Left">Cancelled when the client has gone.</param>
/// <param name="Hurry">Cancelled when nothing is to be waited for any longer: the node stops, or the client has gone.</param>
internal readonly record struct KafkaCall(RequestHeader Header, object Fields, ClientOrigin Client, CancellationToken Left, CancellationToken Hurry)
{
    /// <summary>The bytes of the request, from its header on. Good for as long as the fields' memory is.</summary>
    public ReadOnlyMemory<byte> Frame { get; init; }

    /// <summary>What the connection knows of its client.</summary>
    public required ClientSession Session { get; init; }

    /// <summary>What the bytes lie in, if batches of them may be held there until they are stored.</summary>
    public IBatchMemory? Memory { get; init; }

    /// <summary>The memory budget for fetched records. Null for a request without a connection.</summary>
    public ByteBudget? Responses { get; init; }

    /// <summary>What the connection has produced and is not acknowledged; null for a request without a connection.</summary>
    public InFlightBatches? InFlightBatches { get; init; }

    /// <summary>What the connection was refused of epochs; null for a request without a connection.</summary>
    public EpochRequestGuard? EpochRequestGuard { get; init; }

    /// <summary>Another node has sent it here: it is not sent on.</summary>
    public bool IsRelayed { get; init; }

    /// <summary>The same request in memory of its own: the connection reads the next one into that of this one.</summary>
    public KafkaCall Keep()
    {
        byte[] frame = Frame.ToArray();
        return RequestHeader.TryRead(frame, out RequestHeader header, out KafkaReader from) && RequestReading.Read(header.Range.Key, ref from) is { } fields
            ? this with { Fields = fields, Frame = frame, Memory = null }
            : throw new InvalidOperationException($"{Header.Range.Key} was read once, and cannot be read again.");
    }
}

/// <summary>Where a client is, and which address of ours it has reached.</summary>
/// <param name="Remote">The client.</param>
/// <param name="Local">This node, as the client sees it.</param>
internal sealed record ClientOrigin(EndPoint? Remote, IPEndPoint? Local)
{
    /// <summary>That of a connection.</summary>
    public static ClientOrigin Of(ConnectionContext connection) => new(connection.RemoteEndPoint, connection.LocalEndPoint is IPEndPoint local
        ? new IPEndPoint(local.Address.IsIPv4MappedToIPv6 ? local.Address.MapToIPv4() : local.Address, local.Port)
        : null);

    /// <summary>As Kafka's tools show it.</summary>
    public string HostText { get; init; } = Remote is IPEndPoint ip ? $"/{ip.Address}" : "/unknown";
}

/// <summary>An answer, with what it borrows until it has left. Without an answer nothing is sent.</summary>
/// <param name="Answer">Null for requests that are not answered.</param>
/// <param name="Lent">Disposed when the answer has left.</param>
internal readonly record struct KafkaReply(IKafkaAnswer? Answer, IDisposable? Lent = null)
{
    /// <summary>The client asked for no answer, and is to learn that something went wrong: the connection ends, as Kafka's does.</summary>
    public bool EndsConnection { get; init; }
}

/// <summary>Carries out one kind of request, or several that belong together.</summary>
internal interface IKafkaHandler
{
    /// <summary>The requests.</summary>
    IEnumerable<ApiKey> Keys { get; }

    /// <summary>
    /// Carries it out. Memory of the request is good until this returns its task, not until that has completed. An exception is a defect, and ends the
    /// connection.
    /// </summary>
    ValueTask<KafkaReply> HandleAsync(KafkaCall call);
}
