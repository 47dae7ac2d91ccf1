namespace Walrus;

/// <content>Limits for offline inspection and repair.</content>
public static partial class Limits
{
    /// <summary>Target size of each data file (pack) written when a corrupt store is repaired.</summary>
    public const long RepairPackBytes = 256L * 1024 * 1024;
}
