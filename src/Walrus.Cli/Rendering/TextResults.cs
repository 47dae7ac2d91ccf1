using System.Globalization;
using Spectre.Console;
using Walrus.Cli.Terminal;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Rendering;

/// <summary>
/// Writes entries as raw bytes and other results as tables. Status messages go to <paramref name="notes"/>, so that they cannot be mistaken
/// for entries.
/// </summary>
internal sealed class TextResults(ByteOutput output, Action<string> notes, SpectreText render) : IResults
{
    /// <inheritdoc/>
    public void Done(string topic) => WriteOk();

    /// <inheritdoc/>
    public void NodeDone(long node) => WriteOk();

    /// <inheritdoc/>
    public void ClusterDone() => WriteOk();

    /// <inheritdoc/>
    public void Taken(string topic, ReadOnlyMemory<byte>? payload)
    {
        if (payload is { } bytes)
        {
            output.WriteLine(bytes.Span);
        }
        else
        {
            notes("EMPTY");
        }
    }

    /// <inheritdoc/>
    public void Fetched(LogEntry entry) => Entry(entry);

    /// <inheritdoc/>
    public void NotFetched(int segment, long index, int partition) => notes("EMPTY");

    /// <inheritdoc/>
    public void Entry(LogEntry entry) => output.WriteLine(entry.Payload.Span);

    /// <inheritdoc/>
    public void Record(string topic, int partition, long offset, EntryData data) => output.WriteLine(data.Value.GetValueOrDefault().Span);

    /// <inheritdoc/>
    public void Delivered(string topic, DeliveredEntry entry, EntryData? data = null) => output.WriteLine(entry.Payload.Span);

    /// <inheritdoc/>
    public void Settled(SettledReceipts settled)
    {
        WriteOk();
        foreach (var late in settled.Late)
        {
            notes($"late: {late}");
        }
    }

    /// <inheritdoc/>
    public void Topics(IReadOnlyList<TopicSummary> topics)
    {
        if (topics.Count == 0)
        {
            notes("no topics yet: create one with `topics create TOPIC`");
            return;
        }

        var table = render.Table("topic", "partitions");
        foreach (var topic in topics)
        {
            table.AddRow($"[cyan]{topic.Name.EscapeMarkup()}[/]", topic.Partitions.ToString(CultureInfo.InvariantCulture));
        }

        output.Write(render.Render(table));
    }

    private void WriteOk() => output.WriteLine(render.Markup("[green]OK[/]"));
}
