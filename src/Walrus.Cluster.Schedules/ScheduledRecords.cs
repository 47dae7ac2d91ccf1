using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>Reads and writes the headers of scheduled records. Times are Unix milliseconds.</summary>
internal static class ScheduledRecords
{
    public const long TimeMin = ScheduleNames.TimeMin;

    /// <summary>The end of the year 9999.</summary>
    public const long TimeMax = 253_402_300_799_999;

    /// <summary>The limits of a batch and a record, less the added header. <see cref="FaultsOf"/> needs them to stay as they are.</summary>
    private const int RecordBytesMax = (17 * 1024 * 1024) - 4_096;
    private const int HeadersMax = 999;
    private const int HeaderLengthsBytes = 10;

    /// <summary>Returns the last header of that name, or null.</summary>
    public static EntryHeader? FindHeader(this Entry record, string name)
    {
        for (int index = record.Headers.Count - 1; index >= 0; index--)
        {
            if (record.Headers[index].Name == name)
            {
                return record.Headers[index];
            }
        }

        return null;
    }

    /// <summary>Returns a header name that differs from <see cref="ScheduleNames.DeliverAtHeader"/> only in letter case, or null.</summary>
    public static string? FindMiscasedHeader(this Entry record)
    {
        for (int index = 0; index < record.Headers.Count; index++)
        {
            string name = record.Headers[index].Name;
            if (name != ScheduleNames.DeliverAtHeader && name.Equals(ScheduleNames.DeliverAtHeader, StringComparison.OrdinalIgnoreCase))
            {
                return name;
            }
        }

        return null;
    }

    /// <summary>Returns null unless the header's value is a time.</summary>
    public static long? TimeIn(EntryHeader? header) =>
        header?.Value is { } text && Utf8Parser.TryParse(text.Span, out long time, out int length) && length == text.Length
        && time is >= TimeMin and <= TimeMax
            ? time
            : null;

    /// <summary>Stored checkpoints depend on this function, so its results must never change.</summary>
    public static long DueTime(this Entry record, long delayMs)
    {
        long delayed = Math.Clamp(record.Timestamp.UnixMilliseconds, 0, TimeMax - delayMs) + delayMs;

        // An application that retries a delivered record usually copies its headers. The old due time must not cancel the topic's delay.
        return TimeIn(record.FindHeader(ScheduleNames.DeliverAtHeader)) is not { } time ? delayed
            : record.FindHeader(ScheduleNames.ScheduledFromHeader) is null ? time
            : Math.Max(time, delayed);
    }

    /// <summary>Stored checkpoints depend on this function, so its results must never change.</summary>
    public static RecordFaults FaultsOf(Entry record)
    {
        long bytes = record.Value.Length + (record.Key?.Length ?? 0);
        int headers = 0;
        for (int index = 0; index < record.Headers.Count; index++)
        {
            (string name, ReadOnlyMemory<byte>? value) = record.Headers[index];
            if (name != ScheduleNames.ScheduledFromHeader)
            {
                bytes += HeaderLengthsBytes + Encoding.UTF8.GetByteCount(name) + (value?.Length ?? 0);
                headers++;
            }
        }

        RecordFaults faults = record.Key is null ? RecordFaults.NoKey : RecordFaults.None;
        return bytes > RecordBytesMax || headers > HeadersMax ? faults | RecordFaults.NoSpace : faults;
    }

    /// <summary>Returns the record that the target gets.</summary>
    public static Entry CopyOf(Entry record, TopicUuid topic, PartitionNumber partition)
    {
        string origin = string.Create(CultureInfo.InvariantCulture, $"{topic.Value}/{partition.Value}/{record.Offset.Value}");
        return record with
        {
            Headers =
            [
                .. record.Headers.Where(static header => header.Name != ScheduleNames.ScheduledFromHeader),
                new EntryHeader(ScheduleNames.ScheduledFromHeader, Encoding.ASCII.GetBytes(origin)),
            ],
        };
    }
}
