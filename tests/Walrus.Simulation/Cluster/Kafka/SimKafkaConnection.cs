using System.Buffers;
using System.Text.Json.Nodes;
using Walrus.Broker.Frontends.Kafka;
using Walrus.Broker.Frontends.Kafka.Fetching;
using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Broker.Frontends.Kafka.Shares;
using Walrus.Broker.Security;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Kafka.Tests.Layouts;

namespace Walrus.Simulation.Cluster;

/// <summary>The broker's end of a client connection: passes encoded requests to the real handlers, and decodes their responses.</summary>
internal sealed class SimKafkaConnection(SimNode node, KafkaMistake? mistake)
{
    private readonly ClientSession _session = new("/simulated", isSecure: false);
    private readonly ClientOrigin _origin =
        new(null, null) { Connection = mistake?.FencesConnections == false ? Guid.Empty : Guid.NewGuid() };
    private readonly InFlightBatches _batches = new();
    private readonly FetchSessionHolder _fetchSession = new();
    private readonly OpenedShareSessions _shareSessions = new();

    public SimNode Node => node;

    /// <summary>The topic that this connection is fetching.</summary>
    public string? Fetched { get; set; }

    /// <summary>Whether a handler has closed the connection.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Runs on the node's scheduler.</summary>
    public async Task<JsonObject> HandleAsync(KafkaRequest request)
    {
        RequestHeader header = new(ApiVersionTable.Find((short)request.Api)!.Value, request.Version, 0, "simulated");
        Layout layout = LayoutFile.All[(int)request.Api];
        bool isFlexible = request.Version >= layout.Flexible;
        LayoutCodec codec = new(request.Version, isFlexible);
        JsonObject fields = request.Fields.DeepClone().AsObject();
        mistake?.ChangeRequest(request.Api, fields);
        ArrayBufferWriter<byte> frame = new();
        header.Write(frame);
        frame.Write(codec.Write(layout.Request, fields));

        KafkaReply reply = await node.Kafka.Dispatcher.HandleAsync(Parse(frame.WrittenMemory));

        using IDisposable? lent = reply.Buffers;
        IsClosed |= reply.EndsConnection;
        ArrayBufferWriter<byte> bytes = new();
        reply.Answer!.Write(new KafkaWriter(bytes, request.Version, isFlexible));
        JsonObject response = codec.Read(layout.Answer, new ByteReader(bytes.WrittenSpan.ToArray()));
        mistake?.ChangeResponse(request.Api, response, node);
        return response;
    }

    private KafkaCall Parse(ReadOnlyMemory<byte> frame)
    {
        _ = RequestHeader.TryRead(frame, out RequestHeader header, out KafkaReader from);
        object fields = RequestReading.Read(header.Range.Key, ref from)!;
        return new KafkaCall(header, fields, _origin, CancellationToken.None, CancellationToken.None)
        {
            Frame = frame,
            Session = _session,
            InFlightBatches = _batches,
            FetchSession = _fetchSession,
            ShareSessions = _shareSessions,
        };
    }
}
