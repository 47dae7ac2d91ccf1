using System.Globalization;
using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary>Formats batches in fixed-width columns, so that they can be streamed.</summary>
internal static class BatchText
{
    public static string Header => Line("OFFSET", "COUNT", "BYTES", "TIME", "COMPRESSION", "POSITION", "FILE", "TOPIC");

    public static string Of(BatchInspection batch) => Line(
        Number(batch.Base.Value),
        Number(batch.Count),
        Number(batch.Bytes),
        InspectionText.Time(batch.BaseTimestamp),
        Compression(batch.Compression),
        Number(batch.Position),
        Path.GetFileName(batch.Path),
        batch.Topic is { } topic ? $"{topic}/{batch.Partition}" : $"partition {batch.PartitionId}, topic unknown") + Suffix(batch.Kind);

    private static string Line(
        string offset, string count, string bytes, string time, string compression, string position, string file, string topic) =>
        $"{offset,12}  {count,8}  {bytes,9}  {time,-24}  {compression,-11}  {position,12}  {file,-26}  {topic}";

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Maps a compression codec id to its name.</summary>
    private static string Compression(int compression) => compression switch
    {
        0 => "none",
        1 => "gzip",
        2 => "snappy",
        3 => "lz4",
        4 => "zstd",
        7 => "brotli",
        _ => Number(compression),
    };

    private static string Suffix(BatchKind kind) => kind switch
    {
        BatchKind.Transactional => " (transactional)",
        BatchKind.Marker => " (transaction marker)",
        BatchKind.Placeholder => " (placeholder)",
        _ => "",
    };
}
