namespace Walrus.Mirroring;

/// <summary>A request to the source or the target failed. The message names the cluster.</summary>
internal sealed class MirrorException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>True if the user must change something first, such as a login.</summary>
    public bool IsPermanent { get; init; }

    /// <summary>True if the source's configuration is invalid, so that no request was sent.</summary>
    public bool IsUsage { get; init; }
}
