using Walrus.Protocol;

namespace Walrus.Client.Producing;

/// <summary>Copies a record's memory, so that the caller can reuse it while the record waits to be sent.</summary>
internal static class RecordCopy
{
    public static BatchRecord Of(in BatchRecord record) =>
        record with { Key = Of(record.Key), Value = Of(record.Value), Headers = Of(record.Headers ?? []) };

    public static ReadOnlyMemory<byte>? Of(ReadOnlyMemory<byte>? bytes)
    {
        if (bytes is not { } present)
        {
            return null;
        }

        return present.ToArray();
    }

    public static KeyValuePair<string, ReadOnlyMemory<byte>?>[] Of(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> headers) =>
        headers.Count == 0 ? [] : [.. headers.Select(static header => KeyValuePair.Create(header.Key, Of(header.Value)))];
}
