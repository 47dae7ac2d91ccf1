using Walrus.Storage.Topics.Values;

namespace Walrus.Storage;

/// <content>Durable key-value pairs and write groups.</content>
public sealed partial class LogEngine
{
    /// <summary>A snapshot of the small key-value pairs that the store persists in addition to its topics.</summary>
    public IReadOnlyDictionary<ValueName, ReadOnlyMemory<byte>> Values => _context.Catalog.Values.All;

    /// <summary>
    /// Returns the latest value stored under a name, or null if there is none. A value is durable once the call that set it has completed.
    /// After reopening, this returns the last acknowledged value or that of a later call.
    /// </summary>
    public ReadOnlyMemory<byte>? FindValue(ValueName name) => _context.Catalog.Values.Find(name);

    /// <summary>
    /// Sets a durable value, or removes it if <paramref name="value"/> is empty. Completes when the change is on disk, regardless of the
    /// fsync schedule. The bytes are copied before the task is returned. Consecutive calls are written in call order, even if they are not
    /// awaited, and the last call wins. If a later append to any partition survives a crash, so does this value. Cancellation stops only
    /// the wait, not the write.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">More than 4 KiB.</exception>
    /// <exception cref="TooManyValuesException">The store's limit on the number of values or on metadata size is reached.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public ValueTask SetValueAsync(ValueName name, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        SetValueAsync(name, value, Durability.Disk, cancellationToken);

    /// <summary>
    /// Sets a value with the given durability. With <see cref="Durability.Kernel"/>, the call does not trigger a flush, and the value
    /// becomes durable at the next flush.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The value exceeds 4 KiB, or the durability is not a defined enum value.
    /// </exception>
    /// <exception cref="TooManyValuesException">The store's limit on the number of values or on metadata size is reached.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public async ValueTask SetValueAsync(
        ValueName name, ReadOnlyMemory<byte> value, Durability durability, CancellationToken cancellationToken = default) =>
        _ = await RunAsync(NewSetValue(name, value.Span, durability), cancellationToken);

    /// <summary>
    /// The synchronous version of <see cref="SetValueAsync(ValueName, ReadOnlyMemory{byte}, Durability, CancellationToken)"/>.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The value exceeds 4 KiB, or the durability is not a defined enum value.
    /// </exception>
    /// <exception cref="TooManyValuesException">The store's limit on the number of values or on metadata size is reached.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public void SetValue(ValueName name, ReadOnlySpan<byte> value, Durability durability = Durability.Disk) =>
        _ = Run(NewSetValue(name, value, durability));

    /// <summary>
    /// Starts a write group, which lasts until the result is disposed. This thread's calls within the group are written to the journal in
    /// order and share one flush. They need more flushes if they exceed 8 MiB or the journal rolls to its
    /// next file. Use the asynchronous methods, and await their tasks after disposing the group. Do not block inside the group: the engine
    /// would stall until 1 second expires and ends the group.
    /// </summary>
    public WriteGroup BeginGroup() => new(_context.Committer.Together);

    private SetValueCommand NewSetValue(ValueName name, ReadOnlySpan<byte> value, Durability durability)
    {
        ArgumentException.ThrowIfNullOrEmpty(name.Value, nameof(name));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value.Length, ValueBytesMax, nameof(value));
        return Enum.IsDefined(durability)
            ? new SetValueCommand(name, value.ToArray(), durability, _context.Catalog)
            : throw new ArgumentOutOfRangeException(nameof(durability), durability, "Unknown durability value.");
    }
}
