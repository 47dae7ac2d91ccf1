using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Walrus.Protocol;

internal static partial class RequestWriter
{
    /// <summary>Writes a <c>CLUSTER</c> request, which queries the cluster status.</summary>
    public static void WriteCluster(IBufferWriter<byte> output) => FrameWriter.Write(output, CommandWords.Cluster);

    /// <summary>Writes a <c>DESCRIBE topic</c> request.</summary>
    public static void WriteDescribe(IBufferWriter<byte> output, TopicName topic) => Write(output, CommandWords.Describe, topic, []);

    /// <summary>Writes a <c>DELETE topic</c> request.</summary>
    public static void WriteDelete(IBufferWriter<byte> output, TopicName topic) => Write(output, CommandWords.Delete, topic, []);

    /// <summary>
    /// Writes a <c>TRIM topic segment [partition]</c> request, which deletes the records before a segment. Partition 0 is omitted.
    /// </summary>
    public static void WriteTrim(IBufferWriter<byte> output, TopicName topic, SegmentNumber segment, int partition) =>
        WriteTrim(output, topic, segment, partition, index: 0);

    /// <summary>
    /// Writes a <c>TRIM topic segment [partition [index]]</c> request, which deletes the records before an index within a segment. Trailing
    /// optional arguments are omitted if they are 0.
    /// </summary>
    public static void WriteTrim(IBufferWriter<byte> output, TopicName topic, SegmentNumber segment, int partition, long index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        Span<byte> numbers = stackalloc byte[(3 * NumberBytesMax) + 2];
        int length = Format(segment.Value, numbers).Length;
        if (partition != 0 || index != 0)
        {
            numbers[length++] = (byte)' ';
            length += Format(partition, numbers[length..]).Length;
        }

        if (index != 0)
        {
            numbers[length++] = (byte)' ';
            length += Format(index, numbers[length..]).Length;
        }

        Write(output, CommandWords.Trim, topic, numbers[..length]);
    }

    /// <summary>Writes a <c>CONFIGURE topic json</c> request. Create the JSON with <see cref="SettingsPatchJson"/>.</summary>
    public static void WriteConfigure(IBufferWriter<byte> output, TopicName topic, ReadOnlySpan<byte> json) =>
        Write(output, CommandWords.Configure, topic, json);

    /// <summary>Writes a <c>DEFAULTS</c> request, which queries the default topic settings.</summary>
    public static void WriteDefaults(IBufferWriter<byte> output) => FrameWriter.Write(output, CommandWords.Defaults);

    /// <summary>
    /// Writes a <c>DEFAULTS json</c> request, which changes the default topic settings. Create the JSON with
    /// <see cref="SettingsPatchJson"/>.
    /// </summary>
    public static void WriteSetDefaults(IBufferWriter<byte> output, ReadOnlySpan<byte> json) =>
        WriteWords(output, CommandWords.Defaults, json, []);

    /// <summary>Writes a <c>REMOVE node [force]</c> request, which removes a node from the cluster.</summary>
    public static void WriteRemove(IBufferWriter<byte> output, NodeId node, bool isForced) =>
        WriteNode(output, CommandWords.Remove, node, isForced ? CommandWords.Force : []);

    /// <summary>Writes a <c>DRAIN node</c> request, which moves leadership and replicas off a node.</summary>
    public static void WriteDrain(IBufferWriter<byte> output, NodeId node) => WriteNode(output, CommandWords.Drain, node, []);

    /// <summary>Writes an <c>UNDRAIN node</c> request, which stops draining a node.</summary>
    public static void WriteUndrain(IBufferWriter<byte> output, NodeId node) => WriteNode(output, CommandWords.Undrain, node, []);

    /// <summary>Writes a <c>LEVEL level</c> request, which raises the cluster's format level.</summary>
    public static void WriteLevel(IBufferWriter<byte> output, FormatLevel level)
    {
        Span<byte> number = stackalloc byte[NumberBytesMax];
        WriteWords(output, CommandWords.Level, Format(level.Value, number), []);
    }

    /// <summary>
    /// Writes an <c>AUTH mechanism message</c> request. After the first message of a login, pass <see cref="LoginWords.Continue"/> as the
    /// mechanism.
    /// </summary>
    public static void WriteAuth(IBufferWriter<byte> output, string mechanism, ReadOnlySpan<byte> message) =>
        WriteWords(output, CommandWords.Auth, Encoding.UTF8.GetBytes(mechanism), Encoding.ASCII.GetBytes(Convert.ToBase64String(message)));

    /// <summary>Writes an <c>ACCESS</c> request, which lists users and grants.</summary>
    public static void WriteAccess(IBufferWriter<byte> output) => FrameWriter.Write(output, CommandWords.Access);

    /// <summary>Writes an <c>ACCESS json</c> request, which changes users and grants.</summary>
    public static void WriteSetAccess(IBufferWriter<byte> output, AccessPatch patch) =>
        WriteWords(output, CommandWords.Access, JsonSerializer.SerializeToUtf8Bytes(patch, ProtocolJson.Default.AccessPatch), []);

    /// <summary>
    /// Writes a SAVE request for a backup. It queries the cluster metadata or, if <paramref name="share"/> is set, that shard of the
    /// consumer offsets.
    /// </summary>
    public static void WriteSave(IBufferWriter<byte> output, int? share)
    {
        if (share is not { } number)
        {
            FrameWriter.Write(output, CommandWords.Save);
            return;
        }

        Span<byte> digits = stackalloc byte[NumberBytesMax];
        WriteWords(output, CommandWords.Save, Format(number, digits), []);
    }

    /// <summary>Writes a <c>RESTORE json</c> request, which restores a topic definition or consumer offsets.</summary>
    public static void WriteRestore(IBufferWriter<byte> output, RestorePatch patch) =>
        WriteWords(output, CommandWords.Restore, JsonSerializer.SerializeToUtf8Bytes(patch, ProtocolJson.Default.RestorePatch), []);

    /// <summary>Writes one of the <see cref="AdminCommands"/>.</summary>
    public static void WriteAdmin(IBufferWriter<byte> output, AdminRequest request)
    {
        RequestKind kind = AdminCommands.KindOf(request);
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(request, AdminCommands.ArgumentOf(kind));
        WriteWords(output, Encoding.ASCII.GetBytes(RequestKinds.WordOf(kind)), json, []);
    }

    private static void WriteNode(IBufferWriter<byte> output, ReadOnlySpan<byte> word, NodeId node, ReadOnlySpan<byte> further)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(node.Value, 1, nameof(node));
        Span<byte> number = stackalloc byte[NumberBytesMax];
        WriteWords(output, word, Format(node.Value, number), further);
    }

    private static void WriteWords(
        IBufferWriter<byte> output, ReadOnlySpan<byte> word, ReadOnlySpan<byte> argument, ReadOnlySpan<byte> further)
    {
        ArgumentNullException.ThrowIfNull(output);
        int bodyBytes = word.Length + Blank.Length + argument.Length + (further.IsEmpty ? 0 : Blank.Length + further.Length);
        Span<byte> frame = output.GetSpan(FrameWriter.HeaderBytes + bodyBytes);
        FrameWriter.WriteHeader(frame, bodyBytes);
        Span<byte> rest = Append(Append(Append(frame[FrameWriter.HeaderBytes..], word), Blank), argument);
        if (!further.IsEmpty)
        {
            Append(Append(rest, Blank), further);
        }

        output.Advance(FrameWriter.HeaderBytes + bodyBytes);
    }
}
