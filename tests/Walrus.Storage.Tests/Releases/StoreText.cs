using System.Globalization;
using System.Text;

namespace Walrus.Storage.Tests.Releases;

/// <summary>Everything that programs can see of a store, as text. Compiled against old builds too, so it keeps to what they have.</summary>
public static class StoreText
{
    public static LogOptions Options(string directory) => new()
    {
        Directory = directory,
        JournalFileBytes = 256 * 1024,
        JournalFilesMax = 3,
        PackCompression = PackCompression.Of(PackCodec.Brotli),
    };

    public static string Of(LogEngine engine)
    {
        StringBuilder text = new();
        foreach ((ValueName name, ReadOnlyMemory<byte> value) in engine.Values.OrderBy(
            value => value.Key.ToString(), StringComparer.Ordinal))
        {
            text.Append(CultureInfo.InvariantCulture, $"value {name}: {Convert.ToHexString(value.Span)}\n");
        }

        foreach (Topic topic in engine.Topics.OrderBy(topic => topic.Name.Value, StringComparer.Ordinal))
        {
            foreach (PartitionLog log in topic.Partitions)
            {
                text.Append(CultureInfo.InvariantCulture, $"\n{topic.Name}/{log.Number} from {log.Start} to {log.End}\n");
                text.Append("segments:")
                    .Append(
                        string.Concat(
                            log.Segments.Select(
                                segment => string.Create(
                                    CultureInfo.InvariantCulture, $" {segment.Number}:{segment.Base}-{segment.SealedEnd}")))).Append('\n');
                text.Append("cursors:")
                    .Append(
                        string.Concat(
                            log.CursorNames.OrderBy(name => name.Value, StringComparer.Ordinal).Select(
                                name => $" {name}:{log.GetCursor(name).Position}"))).Append('\n');
                for (Offset at = log.Start; at < log.End;)
                {
                    using ReadResult read = log.Read(at, 64 * 1024, Visibility.Written);
                    foreach (Entry entry in read.ToEntries())
                    {
                        text.Append(Line(entry)).Append('\n');
                    }

                    at = read.Next;
                }
            }
        }

        return text.ToString();
    }

    private static string Line(Entry entry)
    {
        string key = entry.Key is { } bytes ? $" key={Encoding.UTF8.GetString(bytes.Span)}" : "";
        string headers = string.Concat(
            entry.Headers.Select(header =>
                $" {header.Name}={(header.Value is { } value ? Encoding.UTF8.GetString(value.Span) : "(none)")}"));
        string payload = Encoding.UTF8.GetString(entry.Value.Span);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{entry.Offset} @{entry.Timestamp.UnixMilliseconds}{key}{headers}: "
                + $"{(payload.Length > 40 ? $"{payload[..20]}... {payload.Length}" : payload)}");
    }
}
