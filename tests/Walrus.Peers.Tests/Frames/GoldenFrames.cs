using System.Text;

namespace Walrus.Peers.Tests.Frames;

/// <summary>The frames of docs/internals/formats/golden/peer-frames.hex.</summary>
internal static class GoldenFrames
{
    private static readonly ClusterId Cluster = new(new Guid("00112233-4455-6677-8899-aabbccddeeff"));

    public static IReadOnlyList<(FrameHeader Header, byte[] Payload)> All =>
    [
        (new FrameHeader(FrameKind.Hello), IntroductionCodec.Write(Hello)),
        (new FrameHeader(FrameKind.Welcome), IntroductionCodec.Write(Welcome)),
        (new FrameHeader(FrameKind.Reject, Code: (ushort)HandshakeError.WrongCluster), "no"u8.ToArray()),
        (new FrameHeader(FrameKind.Ping), []),
        (new FrameHeader(FrameKind.Message, 7, 3), "abc"u8.ToArray()),
        (new FrameHeader(FrameKind.Request, 7, 4, 1), "?"u8.ToArray()),
        (new FrameHeader(FrameKind.Answer, Correlation: 1), "!"u8.ToArray()),
        (new FrameHeader(FrameKind.Refusal, Code: PeerErrorCode.Busy.Value, Correlation: 2), Encoding.UTF8.GetBytes("später")),
        (new FrameHeader(FrameKind.Cancel, Correlation: 3), []),
    ];

    public static Introduction Hello => new(new VersionRange(1, 1), PeerLane.Normal, Identity(1, 5, "a.example", 6001), new NodeId(2));

    public static Introduction Welcome => new(new VersionRange(1, 1), PeerLane.Normal, Identity(2, 9, "10.0.0.2", 6002), new NodeId(1));

    private static PeerIdentity Identity(long node, long incarnation, string host, int port) =>
        new(Cluster, new NodeId(node), new Incarnation(incarnation), new PeerAddress(host, port)) { Level = FormatLevel.One };
}
