using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Files.Uring;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics;

namespace Walrus.Storage;

/// <content>The synchronous forms. They block only the calling thread and do not depend on its synchronisation context.</content>
public sealed partial class LogEngine
{
    /// <summary>The synchronous version of <see cref="OpenAsync"/>. Runs recovery on the calling thread.</summary>
    /// <exception cref="DirectoryInUseException">Another engine has the store open.</exception>
    /// <exception cref="StoreCorruptException">Acknowledged data is corrupt; nothing was changed.</exception>
    /// <exception cref="NotAStoreException">
    /// The directory contains unrelated files, or a store with an unsupported format version.
    /// </exception>
    /// <exception cref="StorageException">The directory cannot be written, or the disk is full.</exception>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    public static LogEngine Open(LogOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return Opener(options).Open();
    }

    /// <summary>The synchronous version of <see cref="CreateTopicAsync(TopicName, int, CancellationToken)"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// <paramref name="partitions"/> is not from 1 to 1,024.
    /// </exception>
    /// <exception cref="TooManyTopicsException">The store's metadata size limit allows no further topic.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public Topic CreateTopic(TopicName name, int partitions = 1)
    {
        CheckTopic(name, partitions);
        return FindTopic(name) is { IsDurable: true } existing
            ? existing
            : Run(new CreateTopicCommand(name, partitions, Offset.Zero, _context));
    }

    /// <summary>The synchronous version of <see cref="CreateTopicAsync(TopicName, Offset, bool, CancellationToken)"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="start"/> is beyond 2^62.</exception>
    /// <exception cref="TooManyTopicsException">The store's metadata size limit allows no further topic.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public Topic CreateTopic(TopicName name, Offset start, bool isEssential = false)
    {
        CheckTopic(name, start);
        return FindTopic(name) is { IsDurable: true } existing
            ? existing
            : Run(new CreateTopicCommand(name, 1, start, _context, isEssential));
    }

    /// <summary>The synchronous version of <see cref="DeleteTopicAsync"/>.</summary>
    /// <exception cref="StorageException">The engine has failed or is closed.</exception>
    public bool DeleteTopic(TopicName name) => Run(new DeleteTopicCommand(name, _context));

    /// <summary>The synchronous version of <see cref="SetRetentionAsync"/>.</summary>
    /// <exception cref="StorageException">The topic was deleted, or the engine has failed or is closed.</exception>
    public void SetRetention(Topic topic, RetentionPolicy retention)
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(retention);
        _ = Run(new SetRetentionCommand(topic, retention, _context));
    }

    /// <summary>The synchronous version of <see cref="FlushAsync"/>.</summary>
    /// <exception cref="FlushFailedException">Durability is unknown and the engine has failed.</exception>
    public void Flush() => _ = Run(JournalCommand.Flush());

    /// <summary>The synchronous version of <see cref="DisposeAsync"/>. Blocks until the store directory is unlocked.</summary>
    public void Dispose() => SyncWait.For(CloseAsync());

    private static EngineOpener Opener(LogOptions options)
    {
        JournalBackendInUse backend =
            JournalBackends.Choose(options.Backend, options.Fsync, options.MayUseIoUring, OperatingSystem.IsLinux());
        OsFileSystem files = new(backend, UringSupport.TryCreate);
        return new EngineOpener(
            options, options.Faults is { } faults ? new FailingFileSystem(files, faults) : files, EngineOpener.CreateStoreIdentity);
    }

    private static void CheckTopic(TopicName name, int partitions)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(partitions, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(partitions, PartitionNumber.PartitionsMax);
        CheckName(name);
    }

    private static void CheckName(TopicName name)
    {
        if (!name.IsPlain)
        {
            throw new ArgumentException(
                $"'{name}' is not a valid topic name. Use 1 to {NameRules.CharsMax} ASCII letters, digits, '.', '_' or '-'. "
                    + "The names '.' and '..' are reserved.",
                nameof(name));
        }
    }

    private static void CheckTopic(TopicName name, Offset start)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(start.Value, StartOffsetMax, nameof(start));
        CheckName(name);
    }

    private T Run<T>(JournalCommand<T> work)
    {
        _context.Health.ThrowIfNotWritable();
        return _context.Committer.Run(work);
    }
}
