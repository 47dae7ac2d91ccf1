using System.Buffers;
using System.Text;
using Walrus.Protocol;

namespace Walrus.Client;

public sealed partial class WalrusClient
{
    /// <summary>Returns the connected node's view of the cluster.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<ClusterDocument> ClusterAsync(CancellationToken cancellationToken = default) =>
        AskAsync(RequestKind.Cluster, default, ProtocolJson.Default.ClusterDocument, cancellationToken);

    /// <summary>Returns the connected node's view of the cluster as raw JSON.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<string> ClusterJsonAsync(CancellationToken cancellationToken = default) =>
        AskTextAsync(RequestKind.Cluster, default, cancellationToken);

    /// <summary>Returns a topic's settings and the nodes that hold its segments.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<DescriptionDocument> DescribeAsync(string topic, CancellationToken cancellationToken = default) =>
        AskAsync(RequestKind.Describe, NameOf(topic), ProtocolJson.Default.DescriptionDocument, cancellationToken);

    /// <summary>Returns a topic's settings and the nodes that hold its segments, as raw JSON.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<string> DescribeJsonAsync(string topic, CancellationToken cancellationToken = default) =>
        AskTextAsync(RequestKind.Describe, NameOf(topic), cancellationToken);

    /// <summary>Permanently deletes a topic and its entries.</summary>
    /// <exception cref="WalrusException">The request failed. When the connection breaks the topic may have been deleted.</exception>
    public Task DeleteAsync(string topic, CancellationToken cancellationToken = default) =>
        Submit(_pipeline.Rent().As(RequestKind.Delete, NameOf(topic)), cancellationToken).AsTask().AsTask();

    /// <summary>
    /// Permanently deletes a partition's segments before <paramref name="firstSegment"/>. Consumers skip the deleted entries, so this also
    /// unblocks consumers that are waiting on a lost segment.
    /// </summary>
    /// <param name="topic">The topic.</param>
    /// <param name="firstSegment">The number of the first segment to keep, from 1 up to the open segment's number.</param>
    /// <param name="partition">The zero-based partition.</param>
    /// <param name="cancellationToken">Stops the wait; the request may still take effect.</param>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task TrimAsync(string topic, int firstSegment, int partition = 0, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(firstSegment, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        return Submit(_pipeline.Rent().AsTrim(NameOf(topic), new SegmentNumber(firstSegment), partition), cancellationToken)
            .AsTask().AsTask();
    }

    /// <summary>Changes a topic's settings. Omitted settings stay unchanged.</summary>
    /// <exception cref="ArgumentException">The patch changes no setting, or a value is out of range.</exception>
    /// <exception cref="WalrusException">The request failed.</exception>
    public Task ConfigureAsync(string topic, SettingsPatch change, CancellationToken cancellationToken = default) =>
        Submit(_pipeline.Rent().AsChange(RequestKind.Configure, NameOf(topic), Checked(change)), cancellationToken).AsTask().AsTask();

    /// <summary>Returns the default topic settings.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<SettingsDocument> DefaultsAsync(CancellationToken cancellationToken = default) =>
        AskAsync(RequestKind.Defaults, default, ProtocolJson.Default.SettingsDocument, cancellationToken);

    /// <summary>Returns the default topic settings as raw JSON.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<string> DefaultsJsonAsync(CancellationToken cancellationToken = default) =>
        AskTextAsync(RequestKind.Defaults, default, cancellationToken);

    /// <summary>Changes the default topic settings. Omitted settings stay unchanged, and null restores the built-in default.</summary>
    /// <exception cref="ArgumentException">The patch changes no setting, or a value is out of range.</exception>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task SetDefaultsAsync(SettingsPatch change, CancellationToken cancellationToken = default) =>
        Submit(_pipeline.Rent().AsChange(RequestKind.SetDefaults, default, Checked(change)), cancellationToken).AsTask().AsTask();

    /// <summary>Lists the topics whose retention <see cref="SetDefaultsAsync"/> would shorten. Changes nothing.</summary>
    /// <exception cref="ServerErrorException">The broker is too old to know this request.</exception>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<IReadOnlyList<string>> PreviewDefaultsAsync(SettingsPatch change, CancellationToken cancellationToken = default)
    {
        SingleRequest request = _pipeline.Rent().AsChange(RequestKind.SetDefaults, default, Checked(change) with { IsDryRun = true });
        ReadOnlyMemory<byte>? names = await Submit(request, cancellationToken).AsEntryTask().ConfigureAwait(false);
        return Encoding.UTF8.GetString(names.GetValueOrDefault().Span).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Deletes the records before index <paramref name="index"/> of a segment.</summary>
    internal Task TrimAsync(TopicName topic, int partition, int segment, long index, CancellationToken cancellationToken) =>
        Submit(_pipeline.Rent().AsTrim(topic, new SegmentNumber(segment), partition, index), cancellationToken).AsTask().AsTask();

    /// <summary>
    /// Drains a node and removes it once it is empty. Call repeatedly until the result reports the removal. With <paramref name="force"/>,
    /// the node is removed immediately and data with no other replica is lost.
    /// </summary>
    /// <param name="node">The node ID, starting at 1.</param>
    /// <param name="force">True to remove the node immediately. Use it for a node that will not come back.</param>
    /// <param name="cancellationToken">Stops the wait; the node continues draining.</param>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<RemovalProgress> RemoveNodeAsync(long node, bool force = false, CancellationToken cancellationToken = default)
    {
        SingleRequest request = _pipeline.Rent().AsNode(RequestKind.Remove, IdOf(node), force);
        ReadOnlyMemory<byte>? answer = await Submit(request, cancellationToken).AsEntryTask().ConfigureAwait(false);
        return RemovalProgress.TryParse(new ReadOnlySequence<byte>(answer ?? default), out RemovalProgress progress)
            ? progress
            : throw new ProtocolViolationException("The broker's response to REMOVE is malformed.");
    }

    /// <summary>Moves leadership and replicas off a node, and assigns it no new ones.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task DrainNodeAsync(long node, CancellationToken cancellationToken = default) =>
        Submit(_pipeline.Rent().AsNode(RequestKind.Drain, IdOf(node)), cancellationToken).AsTask().AsTask();

    /// <summary>Cancels <see cref="DrainNodeAsync"/>.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task UndrainNodeAsync(long node, CancellationToken cancellationToken = default) =>
        Submit(_pipeline.Rent().AsNode(RequestKind.Undrain, IdOf(node)), cancellationToken).AsTask().AsTask();

    /// <summary>
    /// Permanently raises the cluster's format level. Nodes whose Walrus version does not support the level can no longer join. Idempotent.
    /// </summary>
    /// <param name="level">The format level, from 0 to 65535. Every node must run a version that supports it.</param>
    /// <param name="cancellationToken">Stops the wait; the request may still take effect.</param>
    /// <exception cref="WalrusException">The request failed. The message names the node that lacks support.</exception>
    internal Task RaiseLevelAsync(int level, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(level);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(level, ushort.MaxValue);
        return Submit(_pipeline.Rent().AsLevel(new FormatLevel(level)), cancellationToken).AsTask().AsTask();
    }

    private static NodeId IdOf(long node)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(node, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(node, Offset.NumberMax);
        return new NodeId(node);
    }

    private static SettingsPatch Checked(SettingsPatch change)
    {
        ArgumentNullException.ThrowIfNull(change);
        string? problem = change.IsEmpty ? "The change must specify at least one setting." : change.Problem;
        return problem is null ? change : throw new ArgumentException(problem, nameof(change));
    }
}
