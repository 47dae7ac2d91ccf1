using System.Threading.Channels;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Polls a queue while the session has capacity, and buffers the records for its workers. Thread-safe.</summary>
internal sealed class RecordReceiver(WalrusClient client, ConsumerSettings settings, HeldRecords held, OutcomeSender outcomes)
{
    /// <summary>How often <see cref="ReturnStale"/> should be called.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    // Half of the default prefetch, so that one response is processed while the next is in flight.
    private const int PollRecordsMax = 500;

    // A shutdown awaits the poll in flight, because the records of an abandoned poll would stay locked and lose an attempt.
    private static readonly TimeSpan PollWait = TimeSpan.FromMilliseconds(500);

    // Five times what the prefetch window aims at.
    private static readonly TimeSpan BufferTimeMax = TimeSpan.FromMilliseconds(500);

    // HeldRecords bounds the channel.
    private readonly Channel<HeldRecord> _buffer = Channel.CreateUnbounded<HeldRecord>();

    /// <summary>Returns the next record, or null after <see cref="Close"/>.</summary>
    public async ValueTask<HeldRecord?> ReadAsync()
    {
        try
        {
            return await _buffer.Reader.ReadAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (ChannelClosedException)
        {
            return null;
        }
    }

    /// <summary>Runs until cancellation or an error that a retry cannot fix. Calls <paramref name="polled"/> after each request.</summary>
    public async Task RunAsync(Action<WalrusException?> polled, CancellationToken stopping)
    {
        GroupOptions options = new()
        {
            Follow = true,
            IsWhole = true,
            IsForWorkers = true,
            Visibility = settings.LockDuration,
            Wait = PollWait,
            RetryFor = TimeSpan.MaxValue,
            Polled = polled,
        };
        (GroupConsumer consumer, GroupRequest request) = client.CreateConsumer(RequestKind.Receive, settings.Group, options);
        IGroupRequests connection = ((IGroupRequests)client).CreateDedicated();
        await using var closing = connection.ConfigureAwait(false);
        using CancellationTokenSource abandon = new(Timeout.InfiniteTimeSpan, client.Time);
        using CancellationTokenRegistration deadline = stopping.Register(
            () => abandon.CancelAfter(connection.IsConnected ? PollWait + WalrusClientOptions.LastEntryWait : TimeSpan.Zero));
        while (true)
        {
            int capacity = await held.WaitForCapacityAsync(stopping).ConfigureAwait(false);
            ObjectDisposedException.ThrowIf(client.IsDisposed, client);
            request = request with { EntriesMax = Math.Min(capacity, PollRecordsMax) };
            await client.Isolation.EnterAsync(stopping).ConfigureAwait(false);
            try
            {
                Buffer(await consumer.PollAsync(connection, settings.Topic, request, abandon.Token, stopping).ConfigureAwait(false) ?? []);
            }
            finally
            {
                client.Isolation.Exit(1);
            }
        }
    }

    /// <summary>Returns the buffered records to the queue if the workers cannot start them soon, so that other instances can.</summary>
    public void ReturnStale()
    {
        if (!_buffer.Reader.TryPeek(out HeldRecord? oldest))
        {
            return;
        }

        if (client.Isolation.IsClosed || client.Time.GetElapsedTime(oldest.ReceivedAt) > BufferTimeMax)
        {
            held.StopPrefetch();
            ReturnAll();
        }
    }

    public void ReturnAll()
    {
        List<HeldRecord> buffered = [];
        while (_buffer.Reader.TryRead(out HeldRecord? record))
        {
            buffered.Add(record);
        }

        outcomes.Return(buffered);
    }

    /// <summary>Call after <see cref="RunAsync"/> has ended.</summary>
    public void Close()
    {
        ReturnAll();
        _buffer.Writer.Complete();
    }

    private void Buffer(List<Delivery> batch)
    {
        long now = client.Time.GetTimestamp();
        List<HeldRecord> records = batch.ConvertAll(delivery => new HeldRecord(delivery, now));
        held.Add(records);
        if (records.Count > 0)
        {
            outcomes.OnReceived();
        }

        records.ForEach(record => _buffer.Writer.TryWrite(record));
    }
}
