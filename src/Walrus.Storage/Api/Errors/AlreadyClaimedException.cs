namespace Walrus.Storage;

/// <summary>Another component in this process has already claimed the name with <see cref="LogEngine.Claim"/>.</summary>
public sealed class AlreadyClaimedException(string name)
    : StorageException($"'{name}' of this engine is in use by another owner in this process. Dispose that one first, or open an engine of your own in another directory.")
{
    /// <summary>The claimed name.</summary>
    public string Name { get; } = name;

    /// <inheritdoc/>
    public override bool IsTransient => true;
}
