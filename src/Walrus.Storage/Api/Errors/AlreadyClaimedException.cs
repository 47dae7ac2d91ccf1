namespace Walrus.Storage;

/// <summary>Another component in this process has already claimed the name with <see cref="LogEngine.Claim"/>.</summary>
public sealed class AlreadyClaimedException(string name)
    : StorageException(
        $"'{name}' is in use by another owner in this process. Dispose that owner first, or open a separate engine in another directory.")
{
    /// <summary>The claimed name.</summary>
    public string Name { get; } = name;

    /// <inheritdoc/>
    public override bool IsTransient => true;
}
