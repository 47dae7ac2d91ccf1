using Walrus.Protocol;

namespace Walrus.Client.Producing;

/// <summary>Entries of one partition that are sent as one, with one number. Never taken apart again: so every attempt says the same.</summary>
internal sealed class ProducerBatch(List<ProducerItem> items, OpenPuts puts)
{
    private FrameBuffer? _frame;
    private ProducerStamp? _stamp;

    /// <summary>Entries in it.</summary>
    public int Count => items.Count;

    /// <summary>When it is given up: when its oldest entry is.</summary>
    public long Deadline => items[0].Deadline;

    /// <summary>The attempt that is under way, or was the last.</summary>
    public Task<long>? Attempt { get; set; }

    /// <summary>True once an attempt ended with an unknown outcome. Stays so: what was sent may arrive late.</summary>
    public bool MayBeStored { get; set; }

    /// <summary>Whether it has its number.</summary>
    public bool IsNumbered => _stamp is not null;

    /// <summary>The frame to send, once it has its number and until <see cref="Complete"/>.</summary>
    public ReadOnlyMemory<byte> Frame => _frame!.WrittenMemory;

    /// <summary>What the frame is: text, as long as that says everything.</summary>
    public RequestKind Kind => items.TrueForAll(static item => item.IsText) ? RequestKind.Produce : RequestKind.Append;

    /// <summary>Gives it its number, for all attempts.</summary>
    public void Number(TopicName topic, int partition, ProducerStamp stamp)
    {
        FrameBuffer frame = new(FrameWriter.HeaderBytes);
        if (Kind == RequestKind.Produce)
        {
            RequestWriter.WriteProduce(frame, topic, partition, stamp, items.ConvertAll(static item => item.Record.Value.GetValueOrDefault()));
        }
        else
        {
            RequestWriter.WriteAppend(frame, topic, partition, RecordBatchWriter.Write([.. items.Select(static item => item.Record)], stamp));
        }

        _stamp = stamp;
        _frame = frame;
    }

    /// <summary>Takes the number back: it surely was not stored, and its producer is another one from now on.</summary>
    public void Renumber()
    {
        _stamp = null;
        _frame = null;
        Attempt = null;
        MayBeStored = false;
    }

    /// <summary>All of it is stored from <paramref name="offset"/> on.</summary>
    public void Complete(int partition, long offset)
    {
        // An attempt that got no answer may still be sending from the frame. Then, and at other ends, the collector gets it.
        if (!MayBeStored)
        {
            _frame?.Dispose();
        }

        puts.Complete(items, partition, offset);
    }

    /// <summary>All of it is given up.</summary>
    public void Fail(Exception cause) => items.ForEach(item => puts.Fail(item, cause));
}
