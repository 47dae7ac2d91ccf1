using System.Buffers;

namespace Walrus.Cluster.Metadata;

/// <summary>Encodes command results for a proposer on another node (docs/internals/formats/metadata.md).</summary>
public static class ResultCodec
{
    /// <summary>Result encoding version 1, used at format level 0 and for results that contain no segment metadata.</summary>
    private const byte First = 1;

    /// <summary>Result encoding version 2, used from format level 1 for results that contain segment metadata.</summary>
    private const byte Second = 2;

    private const byte HasSegment = 1;
    private const byte HasOpen = 2;
    private const byte AllSegments = 3;

    /// <summary>Encodes a result.</summary>
    public static byte[] Encode(MetadataResult result)
    {
        ArrayBufferWriter<byte> bytes = new();
        MetadataWriter into = new(bytes);
        bool isFirst = (result.Segment ?? result.Open) is not { } known || known.Serial == SegmentSerial.None;
        into.Byte(isFirst ? First : Second);
        into.Byte((byte)result.Outcome);
        into.Byte((byte)result.Rejection);
        into.Number(result.Topic.Value);
        into.Write(result.Node);
        into.Number(result.Version.Value);
        into.Number(result.Count);
        into.Byte((byte)((result.Segment is null ? 0 : HasSegment) | (result.Open is null ? 0 : HasOpen)));
        Write(result.Segment, isFirst, into);
        Write(result.Open, isFirst, into);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Decodes a result. Returns null if it is malformed, and never throws.</summary>
    public static MetadataResult? Decode(ReadOnlySpan<byte> bytes)
    {
        MetadataReader from = new(bytes);
        byte version = from.Byte();
        if (version is not (First or Second))
        {
            return null;
        }

        MetadataOutcome outcome = (MetadataOutcome)from.Byte();
        MetadataError rejection = (MetadataError)from.Byte();
        MetadataResult result = new(outcome)
        {
            Rejection = rejection,
            Topic = new TopicId(from.Number()),
            Node = from.ReadNodeIncarnation(),
            Version = new ConfigurationVersion(from.Number()),
            Count = from.Number(),
        };
        byte segments = from.Byte(AllSegments);
        SegmentMetadata? segment = (segments & HasSegment) != 0 ? Read(version, ref from) : null;
        SegmentMetadata? open = (segments & HasOpen) != 0 ? Read(version, ref from) : null;
        bool isRejected = outcome == MetadataOutcome.Refused;
        bool isSound = from.IsAtEnd && Enum.IsDefined(outcome) && Enum.IsDefined(rejection)
            && isRejected == (rejection != MetadataError.None) && version == Second == ((segment ?? open)?.Serial > SegmentSerial.None);
        return isSound ? result with { Segment = segment, Open = open } : null;
    }

    private static void Write(SegmentMetadata? segment, bool isFirst, MetadataWriter into)
    {
        if (segment is not null)
        {
            into.Number(segment.Number.Value);
            into.Number(segment.Base.Value);
            if (isFirst)
            {
                into.WriteSegment(segment);
            }
            else
            {
                into.WriteRecord(segment, before: null);
            }
        }
    }

    private static SegmentMetadata? Read(byte version, ref MetadataReader from)
    {
        SegmentNumber number = from.ReadSegmentNumber();
        Offset start = new(from.Number());
        return version == First ? from.ReadSegment(number, start) : from.ReadRecord(number, start, before: null);
    }
}
