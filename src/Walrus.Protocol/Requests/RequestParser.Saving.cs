using System.Buffers;
using System.Text.Json;

namespace Walrus.Protocol;

internal static partial class RequestParser
{
    /// <summary>
    /// Parses the backup command SAVE. Its optional number selects one shard of the consumer offsets instead of the cluster metadata.
    /// </summary>
    private static Request ParseSave(ReadOnlySpan<byte> argument)
    {
        long share = Request.AnyPartition;
        return IsBlank(argument) || TryNumber(argument, int.MaxValue, out share)
            ? new Request { Kind = RequestKind.Save, Partition = (int)share }
            : Request.Rejected(SavingErrors.SaveRequiresNumber);
    }

    private static Request ParseRestore(in ReadOnlySequence<byte> argument)
    {
        try
        {
            Utf8JsonReader reader = new(argument);
            return JsonSerializer.Deserialize(ref reader, ProtocolJson.Default.RestorePatch) is { } patch
                ? new Request { Kind = RequestKind.Restore, Restore = patch }
                : Request.Rejected(SavingErrors.Invalid("not a JSON object"));
        }
        catch (JsonException fault)
        {
            return Request.Rejected(SavingErrors.Invalid(fault.Message));
        }
    }
}
