using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Walrus.Protocol;

internal static partial class RequestParser
{
    private const int AdminBytesMax = 64 * 1024;

    /// <summary>Parses the JSON argument of one of the <see cref="AdminCommands"/>. Never throws on malformed input.</summary>
    public static Request ParseAdmin(RequestKind kind, in ReadOnlySequence<byte> json)
    {
        bool isLarge = kind is RequestKind.ImportSchema or RequestKind.RegisterSchema or RequestKind.CheckSchema
            or RequestKind.MirrorOffsets or RequestKind.RetryDeadLetters;
        int bytesMax = isLarge ? 2 * SchemaLimits.BytesMax : AdminBytesMax;
        if (json.Length > bytesMax)
        {
            return InvalidAdmin(kind, $"the argument is longer than {bytesMax} bytes");
        }

        AdminRequest? request;
        try
        {
            request = (AdminRequest?)JsonSerializer.Deserialize(json.IsEmpty ? "{}"u8 : json.ToArray(), AdminCommands.ArgumentOf(kind));
        }
        catch (JsonException fault)
        {
            return InvalidAdmin(kind, fault.Message);
        }

        TopicName topic = default;
        return request is null ? InvalidAdmin(kind, "the argument must be a JSON object")
            : TopicOf(request) is { } name && (!TopicName.TryParse(name, out topic) || topic.IsReserved)
                ? Request.Rejected(ErrorTexts.InvalidTopicName(Encoding.UTF8.GetBytes(name)))
            : new Request { Kind = kind, Topic = topic, Admin = request };
    }

    private static string? TopicOf(AdminRequest request) => request switch
    {
        CreateTopicRequest create => create.Topic,
        PartitionCountRequest grow => grow.Topic,
        TopicOffsetsRequest offsets => offsets.Topic,
        GroupListRequest list => list.Topic,
        GroupDetailsRequest describe => describe.Topic,
        ResetOffsetsRequest reset => reset.Topic,
        DeleteOffsetsRequest delete => delete.Topic,
        RecordDeletionRequest delete => delete.Topic,
        CompactTopicRequest compact => compact.Topic,
        RetryDeadLettersRequest retry => retry.Topic,
        ListDeadLettersRequest letters => letters.Topic,
        DiscardDeadLettersRequest discard => discard.Topic,
        QueueStatusRequest status => status.Topic,
        UnblockRecordRequest unblock => unblock.Topic,
        CreateQueueRequest queue => queue.Topic,
        DeclareQueueRequest queue => queue.Topic,
        MirrorSyncRequest sync => sync.Topic,
        MirrorTailsRequest tails => tails.Topic,
        MirrorOffsetsRequest offsets => offsets.Topic,
        MirrorPromotionRequest promote => promote.Topic,
        RetentionPreviewRequest preview => preview.Topic,
        _ => null,
    };

    private static Request InvalidAdmin(RequestKind kind, string reason) =>
        Request.Rejected($"invalid request: {RequestKinds.WordOf(kind)}: {reason}");
}
