namespace Walrus.Client;

/// <summary>Options for <see cref="IRecordReader.ReadAsync"/>.</summary>
public sealed class ReaderOptions
{
    /// <summary>Where to begin. Default: <see cref="StartPosition.Earliest"/>.</summary>
    public StartPosition Start { get; init; } = StartPosition.Earliest;

    /// <summary>Whether to wait for new records and partitions, also through outages. Default: false, which stops at the end.</summary>
    public bool Follow { get; init; }

    /// <summary>Is called for a value that cannot be deserialized, which is then skipped. Default: null, which throws.</summary>
    public Action<RecordDeserializationException>? OnInvalidValue { get; init; }
}
