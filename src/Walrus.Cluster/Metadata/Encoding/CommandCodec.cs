using System.Buffers;

namespace Walrus.Cluster;

/// <summary>
/// Commands as bytes: kind, version, body (docs/formats/metadata.md). Decoding is total: any bytes give a command or the refusal that every node
/// answers with.
/// </summary>
public static partial class CommandCodec
{
    /// <summary>The first version of every kind.</summary>
    private const byte First = 1;

    /// <summary>The version that began with level 1, where a kind has one.</summary>
    private const byte Second = 2;

    /// <summary>A later version that began with level 1.</summary>
    private const byte Third = 3;

    /// <summary>
    /// The bytes to propose, in the oldest version that holds all of the command; <see cref="CommandLevels"/> knows whether the cluster may have it.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">A number is negative or above <see cref="Limits.MetadataNumberMax"/>.</exception>
    public static byte[] Encode(MetadataCommand command)
    {
        ArrayBufferWriter<byte> bytes = new();
        Encode(command, new MetadataWriter(bytes));
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Reads a command; <see cref="MetadataRefusal.None"/> when there is one, otherwise why there is none.</summary>
    public static MetadataRefusal Decode(ReadOnlySpan<byte> bytes, out MetadataCommand? command)
    {
        command = null;
        if (bytes.Length < 2 || bytes.Length > Limits.ProposalBytesMax)
        {
            return MetadataRefusal.Malformed;
        }

        CommandKind kind = (CommandKind)bytes[0];
        if (!Enum.IsDefined(kind))
        {
            return MetadataRefusal.UnknownCommand;
        }

        byte version = bytes[1];
        if (version < First || version > NewestOf(kind))
        {
            return MetadataRefusal.UnknownCommandVersion;
        }

        MetadataReader from = new(bytes[2..]);
        MetadataCommand? read = Decode(kind, version, ref from);
        command = from.IsAtEnd ? read : null;
        return command is null ? MetadataRefusal.Malformed : MetadataRefusal.None;
    }

    private static byte NewestOf(CommandKind kind) => kind switch
    {
        CommandKind.CreateTopic or CommandKind.CompleteSeal => Third,
        CommandKind.FoundCluster => Second,
        _ => First,
    };
}
