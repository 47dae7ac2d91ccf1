using System.Globalization;
using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Schemas;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>
/// Reads and searches a partition's records. A search returns partial results after <see cref="SearchTimeMax"/>, and the client
/// continues with another request.
/// </summary>
internal sealed class EntryReader(FetchService fetch, ClusterMonitor monitor, TimeProvider time)
{
    /// <summary>Default number of bytes of each record's value that the HTTP API returns when it lists records.</summary>
    private const int PageValueBytesDefault = 1_024;

    /// <summary>Time limit of one search request. The next request resumes the search.</summary>
    public static readonly TimeSpan SearchTimeMax = TimeSpan.FromMilliseconds(500);

    private const int ReadBytes = 256 * 1024;
    private const int WaitMillisecondsMax = 5_000;

    /// <summary>A read returns a whole batch, which can be far larger than the page's reservation.</summary>
    private readonly ConcurrencyLimit _reads = new(2);

    /// <summary>Reads the parameters that select the JSON of decoded keys and values.</summary>
    public static JsonForm FormOf(ApiCall call) => (call.Parameter("unions") == "named" ? JsonForm.NamedBranches : JsonForm.None)
        | (call.Parameter("protobuf") == "standard" ? JsonForm.Standard : JsonForm.None);

    /// <summary>Handles <c>GET topics/NAME/entries</c>.</summary>
    /// <exception cref="ApiException">A parameter is invalid, or the partition is unknown or unavailable.</exception>
    public async Task<ApiEntries> ReadAsync(ApiCall call, TopicMetadata topic, EntryDecoder decoder)
    {
        int number = call.Number("partition", 0, 0, int.MaxValue);
        if (topic.Find(new PartitionNumber(number)) is not { } partition)
        {
            throw new ApiException(404, $"unknown partition {number} of topic {topic.Name}");
        }

        PartitionId id = topic.PartitionId(number);
        int limit = call.Number("limit", TableQuery.PageItemsDefault, 1, TableQuery.PageItemsMax);
        int valueBytes = call.Number("value_bytes", PageValueBytesDefault, 0, EntryPage.PageValueBytesMax);
        EntryFilter filter = EntryFilter.Of(call);
        Offset at = Offset.Max(await PlaceAsync(call, topic, id), partition.Start);
        await WaitAsync(call, id, at);
        long reserved = PortableSegment.PieceBytesMax;
        while (true)
        {
            await call.Memory.ReserveAsync(reserved, call.Left);
            EntryPage page = new(call.Memory, limit, valueBytes);
            ApiEntries result = await ScanAsync(new Scan(topic, number, at, filter, decoder), page, call.Left);
            if (page.Entries.Count > 0 || page.MissingBytes == 0)
            {
                return result;
            }

            // The first record does not fit. It is read again when its memory is free, so that a waiting request holds nothing.
            at = new Offset(result.Next);
            reserved = page.MissingBytes;
        }
    }

    private async Task<ApiEntries> ScanAsync(Scan scan, EntryPage page, CancellationToken left)
    {
        (TopicMetadata topic, int number, Offset at, EntryFilter filter, EntryDecoder decoder) = scan;
        PartitionMetadata partition = topic.Partitions[number];
        PartitionId id = topic.PartitionId(number);
        long began = time.GetTimestamp();
        long? firstFetched = null;
        long read = 0;
        bool atEnd = false;
        while (!atEnd && !page.IsFull && (read == 0 || time.GetElapsedTime(began) < SearchTimeMax))
        {
            PartitionRead piece = await ReadPieceAsync(id, at, left);
            if (piece.Status == PartitionReadStatus.OutOfRange && at < piece.Start)
            {
                at = piece.Start; // The records were deleted during the read.
                continue;
            }

            atEnd = piece.Status is PartitionReadStatus.AtEnd or PartitionReadStatus.OutOfRange;
            if (!atEnd && piece.Status != PartitionReadStatus.Entries)
            {
                throw new ApiException(
                    piece.Status == PartitionReadStatus.Gone ? 404 : 503, piece.Reason ?? $"topic {topic.Name} was deleted");
            }

            at = atEnd ? Offset.Max(at, piece.Next) : at;
            firstFetched ??= time.GetTimestamp();
            page.Hold(piece.Entries);
            foreach (Entry entry in piece.Entries)
            {
                DecodedEntry decoded = await decoder.DecodeAsync(entry, filter.ReadsContent, left);
                if (filter.Matches(entry, decoded) && !page.TryAdd(entry, partition.At(entry.Offset)?.Number.Value ?? 0, decoded))
                {
                    at = entry.Offset;
                    break;
                }

                read++;
                at = entry.Offset.Next;

                // A small record can take long to decode. A slow first fetch does not count, or each request would cover one record.
                bool isLate = decoded != default && time.GetElapsedTime(firstFetched.Value) >= SearchTimeMax;
                if (isLate || page.IsFull)
                {
                    break;
                }
            }
        }

        return new ApiEntries(number, partition.Start.Value, page.Entries, at.Value, read, atEnd)
        {
            OpenTransactionAt = atEnd ? await FindOpenTransactionAsync(id, at, left) : null,
        };
    }

    private ValueTask<PartitionRead> ReadPieceAsync(PartitionId partition, Offset at, CancellationToken left) =>
        _reads.RunAsync(() => fetch.ReadAsync(partition, at, ReadBytes, left), left);

    /// <summary>Returns the last stable offset if a read that has reached <paramref name="at"/> must wait there, otherwise null.</summary>
    private async Task<long?> FindOpenTransactionAsync(PartitionId partition, Offset at, CancellationToken left)
    {
        // The high watermark is read first, so that a write between the two queries does not look like an open transaction.
        if (await QueryLeaderAsync(fetch.FindEndAsync, partition, left) is not { } end || end <= at)
        {
            return null;
        }

        Offset? stable = await QueryLeaderAsync(fetch.FindStableEndAsync, partition, left);
        return stable <= at ? stable?.Value : null;
    }

    /// <summary>Waits up to <c>wait_ms</c> for a record at the offset.</summary>
    private async Task WaitAsync(ApiCall call, PartitionId partition, Offset at)
    {
        if (call.Number("wait_ms", 0, 0, WaitMillisecondsMax) is > 0 and var wait)
        {
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(call.Left, call.Stopping);
            await fetch.WaitAsync(partition, at, TimeSpan.FromMilliseconds(wait), either.Token);
        }
    }

    /// <summary>
    /// Resolves the start offset from <c>time</c> (Unix milliseconds) or <c>from</c> (<c>start</c>, <c>end</c>, an offset, or -N for
    /// the last N records).
    /// </summary>
    private async Task<Offset> PlaceAsync(ApiCall call, TopicMetadata topic, PartitionId partition)
    {
        if (call.Parameter("time") is { } moment)
        {
            return !long.TryParse(moment, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long milliseconds)
                ? throw new ApiException(400, $"time: '{moment}' is not a Unix timestamp in milliseconds")
                : await FindTimeAsync(partition, new EntryTimestamp(milliseconds), call.Left);
        }

        string from = call.Parameter("from") ?? "start";
        return from == "start" ? Offset.Zero
            : from == "end" ? await EndAsync(partition, call.Left)
            : !long.TryParse(from, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
                || number is > Offset.NumberMax or < -Offset.NumberMax
                    ? throw new ApiException(
                        400, $"from: '{from}' is not 'start', 'end', an offset, or a number of last records such as -50")
            : number >= 0 ? new Offset(number)
            : await fetch.FindLastRecordsAsync(topic, partition, await EndAsync(partition, call.Left), -number, call.Left)
                ?? throw new ApiException(503, $"cannot read the last records of partition {partition.Number}: retry later");
    }

    private async Task<Offset> FindTimeAsync(PartitionId partition, EntryTimestamp timestamp, CancellationToken left) =>
        await fetch.FindTimeAsync(partition, timestamp, left) switch
        {
            { Status: PartitionReadStatus.Entries } match => match.Offset,
            { Status: PartitionReadStatus.Unavailable } =>
                throw new ApiException(503, $"cannot search partition {partition.Number} by time: a segment is unavailable; retry later"),
            _ => await EndAsync(partition, left),
        };

    /// <summary>Queries the leader for the last stable offset, and falls back to the last sampled high watermark.</summary>
    private async Task<Offset> EndAsync(PartitionId partition, CancellationToken left) =>
        await QueryLeaderAsync(fetch.FindStableEndAsync, partition, left) ?? (await monitor.GetSampleAsync()).EndOf(partition);

    private async Task<Offset?> QueryLeaderAsync(
        Func<PartitionId, CancellationToken, ValueTask<Offset?>> query, PartitionId partition, CancellationToken left)
    {
        using CancellationTokenSource timeout = new(NodeStatsService.FiguresPatience, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, left);
        try
        {
            return await query(partition, either.Token);
        }
        catch (OperationCanceledException) when (!left.IsCancellationRequested)
        {
            return null; // The leader did not respond in time.
        }
    }

    private sealed record Scan(TopicMetadata Topic, int Partition, Offset From, EntryFilter Filter, EntryDecoder Decoder);
}
