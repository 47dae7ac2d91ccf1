namespace Walrus.Client.Producing;

/// <summary>Routes a topic's entries to partitions. Entries are queued in order until the partition count is known. Thread-safe.</summary>
internal sealed class TopicRoute
{
    private readonly Lock _gate = new();
    private readonly ProducerContext _context;
    private readonly TopicName _topic;
    private readonly TopicLookup _lookup;
    private readonly Queue<ProducerItem> _early = new();
    private ProducerLane[] _lanes = [];
    private bool _isKnown;
    private bool _isLooking;
    private Partitioner _partitioner;
    private long _foundAt;
    private uint _turn;

    public TopicRoute(ProducerContext context, TopicName topic, TopicLookup lookup)
    {
        _context = context;
        _topic = topic;
        _lookup = lookup;
    }

    /// <summary>Enqueues an entry. The order of calls determines the order in the partition.</summary>
    public void Add(ProducerItem item)
    {
        lock (_gate)
        {
            _isKnown &= _context.Options.TimeProvider.GetElapsedTime(_foundAt) < _lookup.MaxAge;
            if (_isKnown)
            {
                Dispatch(item);
                return;
            }

            _early.Enqueue(item);
            if (_isLooking)
            {
                return;
            }

            _isLooking = true;
        }

        _ = Task.Run(LookAsync);
    }

    /// <summary>Invalidates the partition count, so that the next entry refreshes it.</summary>
    private void Forget()
    {
        lock (_gate)
        {
            _isKnown = false;
        }
    }

    private void Dispatch(ProducerItem item)
    {
        int partition = item.Target.Choose(_lanes.Length, _partitioner, ref _turn);
        if (partition < _lanes.Length)
        {
            _lanes[partition].Add(item);
        }
        else
        {
            // Refresh the partition count for the next entry, because the partition may have been added since the last refresh.
            _isKnown = false;
            _context.Puts.Fail(item, new ServerErrorException($"unknown partition {partition} of topic {_topic}"));
        }
    }

    private async Task LookAsync()
    {
        try
        {
            for (int round = 0; ; round++)
            {
                WalrusClient server = _context.Servers.Present(out int place);
                try
                {
                    await server.ConnectAsync(_context.Stop).ConfigureAwait(false);
                    TopicState state = await _lookup.FindAsync(server, _topic.Value, _context.Stop).ConfigureAwait(false);
                    Open(Math.Max(1, state.Partitions.Count), state.Partitioner);
                    return;
                }
                catch (WalrusException cause)
                {
                    if (SendAttemptResult.Of(cause).Outcome is SendAttemptOutcome.Rejected or SendAttemptOutcome.InvalidRecords)
                    {
                        Fail(cause, static _ => true);
                        return;
                    }

                    _context.Servers.Leave(place);
                    if (!Fail(cause, item => _context.IsOver(item.Deadline)))
                    {
                        return;
                    }
                }

                await _context.PauseAsync(round).ConfigureAwait(false);
            }
        }
        catch (Exception fault)
        {
            _ = Fail(fault is OperationCanceledException ? new ObjectDisposedException(nameof(WalrusProducer)) : fault, static _ => true);
        }
    }

    private void Open(int partitions, Partitioner partitioner)
    {
        lock (_gate)
        {
            // Keep the existing partition senders, so that their queued entries stay in order.
            _lanes =
            [
                .. _lanes.Take(partitions),
                .. Enumerable.Range(0, partitions).Skip(_lanes.Length)
                .Select(partition => new ProducerLane(_context, _topic, partition, Forget)),
            ];
            _partitioner = partitioner;
            _foundAt = _context.Options.TimeProvider.GetTimestamp();
            _isKnown = true;
            _isLooking = false;
            while (_early.TryDequeue(out ProducerItem? item))
            {
                Dispatch(item);
            }
        }
    }

    /// <summary>Fails the queued entries that match <paramref name="over"/>. Returns false if the queue is then empty.</summary>
    private bool Fail(Exception cause, Func<ProducerItem, bool> over)
    {
        lock (_gate)
        {
            while (_early.TryPeek(out ProducerItem? item) && over(item))
            {
                _context.Puts.Fail(_early.Dequeue(), cause);
            }

            _isLooking = _early.Count > 0;
            return _isLooking;
        }
    }
}
