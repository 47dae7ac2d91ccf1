namespace Walrus.Storage;

/// <summary>Another owner in this process holds this name of this engine (<see cref="LogEngine.Claim"/>).</summary>
public sealed class AlreadyClaimedException(string name)
    : StorageException($"'{name}' of this engine is in use by another owner in this process. Dispose that one first, or open an engine of your own in another directory.")
{
    /// <summary>What was to be claimed.</summary>
    public string Name { get; } = name;

    /// <inheritdoc/>
    public override bool IsTransient => true;
}
