namespace Walrus;

/// <content>Limits for offline inspection and repair.</content>
public static partial class Limits
{
    /// <summary>Target size of a pack written by repair.</summary>
    public const long RepairPackBytes = 256L * 1024 * 1024;
}
