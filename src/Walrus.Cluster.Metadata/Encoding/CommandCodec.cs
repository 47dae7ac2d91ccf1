using System.Buffers;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// Encodes metadata commands as kind, version and body (docs/internals/formats/metadata.md). Decoding is deterministic and never throws.
/// </summary>
public static partial class CommandCodec
{
    /// <summary>Encoding version 1, the initial version of every command type.</summary>
    private const byte First = 1;

    /// <summary>Command encoding version 2, introduced with format level 1.</summary>
    private const byte Second = 2;

    /// <summary>Command encoding version 3, introduced with format level 1 like version 2.</summary>
    private const byte Third = 3;

    /// <summary>Command encoding version 4, introduced with format level 2, and for CompleteSeal with level 5.</summary>
    private const byte Fourth = 4;

    /// <summary>Command encoding version 5, introduced with format level 6.</summary>
    private const byte Fifth = 5;

    /// <summary>
    /// Encodes a command in the oldest version that can represent it. <see cref="CommandLevels"/> decides whether it may be proposed.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">A number is negative or above <see cref="Offset.NumberMax"/>.</exception>
    public static byte[] Encode(MetadataCommand command)
    {
        ArrayBufferWriter<byte> bytes = new();
        Encode(command, new MetadataWriter(bytes));
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Decodes a command. Returns <see cref="MetadataError.None"/> on success, or the error.</summary>
    public static MetadataError Decode(ReadOnlySpan<byte> bytes, out MetadataCommand? command)
    {
        command = null;
        if (bytes.Length < 2 || bytes.Length > RaftLimits.ProposalBytesMax)
        {
            return MetadataError.Malformed;
        }

        CommandKind kind = (CommandKind)bytes[0];
        if (!Enum.IsDefined(kind))
        {
            return MetadataError.UnknownCommand;
        }

        byte version = bytes[1];
        if (version < First || version > NewestOf(kind))
        {
            return MetadataError.UnknownCommandVersion;
        }

        MetadataReader from = new(bytes[2..]);
        MetadataCommand? read = Decode(kind, version, ref from);
        command = from.IsAtEnd ? read : null;
        return command is null ? MetadataError.Malformed : MetadataError.None;
    }

    private static byte NewestOf(CommandKind kind) => kind switch
    {
        CommandKind.CompleteSeal => Fifth,
        CommandKind.CreateTopic => Fourth,
        CommandKind.BootstrapCluster or CommandKind.ConfirmSecret => Second,
        _ => First,
    };
}
