using Walrus.Storage;

namespace Walrus.Cluster;

internal static class RecordMemory
{
    private const int RecordBytes = 256;
    private const int HeaderBytes = 104;

    /// <summary>Estimates the heap use of a decoded record in a cache.</summary>
    public static long HeapBytes(this Entry record)
    {
        long bytes = RecordBytes + record.Value.Length + (record.Key?.Length ?? 0);
        for (int index = 0; index < record.Headers.Count; index++)
        {
            (string name, ReadOnlyMemory<byte>? value) = record.Headers[index];
            bytes += HeaderBytes + (sizeof(char) * name.Length) + (value?.Length ?? 0);
        }

        return bytes;
    }
}
