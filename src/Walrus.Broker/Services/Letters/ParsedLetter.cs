using Walrus.Storage;

namespace Walrus.Broker.Services;

internal enum LetterAuthor
{
    Broker,

    /// <summary>Apache Kafka. Its letters have no checksum, and its copies have no headers.</summary>
    Kafka,

    /// <summary>Walrus.Client before 0.4.</summary>
    HostedConsumer,
}

/// <summary>A dead letter. <paramref name="Offset"/> is the offset of its record, or null if the headers do not give one.</summary>
internal sealed record ParsedLetter(LetterAuthor Author, int Partition, Offset? Offset)
{
    public required string Reason { get; init; }

    public string? ErrorType { get; init; }

    public string? StackTrace { get; init; }

    public required int DeliveryCount { get; init; }

    /// <summary>The record, if the letter contains it.</summary>
    public required Entry? Copy { get; init; }

    /// <summary>Checks the record at <see cref="Offset"/>, because a recreated topic has another one there.</summary>
    public required Func<Entry, bool> IsOriginal { get; init; }
}
