using System.ComponentModel;
using System.Globalization;
using System.Text;

namespace Walrus.Client;

/// <summary>
/// Dead-letter support for hosted consumers. If the group has no dead-letter topic, the consumer copies a failed entry to its own, with
/// added headers that describe the failure.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DeadLetter
{
    /// <summary>The header with the source topic.</summary>
    public const string TopicHeader = "walrus-dead-topic";

    /// <summary>The header with the source partition.</summary>
    public const string PartitionHeader = "walrus-dead-partition";

    /// <summary>The header with the source offset.</summary>
    public const string OffsetHeader = "walrus-dead-offset";

    /// <summary>The header with the consumer group whose handler failed.</summary>
    public const string GroupHeader = "walrus-dead-group";

    /// <summary>The header with the number of attempts.</summary>
    public const string TriesHeader = "walrus-dead-tries";

    /// <summary>The header with the last exception's type. Empty if the handler did not throw.</summary>
    public const string ErrorHeader = "walrus-dead-error";

    /// <summary>The header with the last exception's message or the reason of a reject, truncated to 1,000 characters.</summary>
    public const string MessageHeader = "walrus-dead-message";

    /// <summary>The header that restricts a republished entry to one group. Hosted consumers of other groups skip the entry.</summary>
    public const string OnlyGroupHeader = "walrus-only-group";

    /// <summary>The group that stores which letters have been republished.</summary>
    internal const string ReturningGroup = "return";

    private const string Start = "walrus-dead-";
    private const int MessageCharsMax = 1_000;

    /// <summary>
    /// Republishes all dead letters to their source topics, in order, and returns their count. After an interruption, the next call resumes
    /// and may duplicate one entry.
    /// </summary>
    /// <param name="client">The client that reads the dead-letter topic and writes to the source topics.</param>
    /// <param name="deadLetterTopic">The dead-letter topic, such as <c>orders.billing.dead</c>.</param>
    /// <param name="cancellationToken">Stops between two entries.</param>
    /// <exception cref="WalrusException">The request failed.</exception>
    public static async Task<int> ReturnAsync(WalrusClient client, string deadLetterTopic, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return (await ReturnAllAsync(client, deadLetterTopic, check: null, cancellationToken).ConfigureAwait(false)).Returned;
    }

    /// <summary>
    /// Also counts the skipped entries, which are not letters of a hosted consumer. <paramref name="check"/> gets each letter's topic and
    /// group, and can throw to stop before that letter.
    /// </summary>
    internal static async Task<(int Returned, int Skipped)> ReturnAllAsync(
        WalrusClient client, string deadLetterTopic, Func<string, string?, Task>? check, CancellationToken cancellationToken)
    {
        (int returned, int skipped) = (0, 0);
        await foreach (Delivery letter in client.ReceiveAsync(
            deadLetterTopic, ReturningGroup, new GroupOptions { IsWhole = true }, cancellationToken).ConfigureAwait(false))
        {
            if (letter.Data.FindHeader(TopicHeader) is not { } topic)
            {
                skipped++;
            }
            else if (letter.Data.FindHeader(OnlyGroupHeader) is null) // Otherwise it duplicates a letter, for a group of this topic.
            {
                await RepublishAsync(client, topic, letter, check).ConfigureAwait(false);
                returned++;
            }

            // Also acknowledge entries without a source topic header, or they would be redelivered forever.
            _ = await letter.AckAsync(CancellationToken.None).ConfigureAwait(false);
        }

        return (returned, skipped);
    }

    /// <summary>Copies the entry and adds the failure headers. An entry that is itself a letter keeps its own, before these.</summary>
    internal static EntryData Of(Delivery delivery, string error, string message) => new()
    {
        Value = delivery.Data.Value,
        Key = delivery.Data.Key,
        Time = delivery.Data.Time,
        Headers =
        [
            .. delivery.Data.Headers.Where(static header => header.Key != OnlyGroupHeader),
            Header(TopicHeader, delivery.Topic),
            Header(PartitionHeader, delivery.Partition.ToString(CultureInfo.InvariantCulture)),
            Header(OffsetHeader, delivery.Offset.ToString(CultureInfo.InvariantCulture)),
            Header(GroupHeader, delivery.Group),
            Header(TriesHeader, delivery.Count.ToString(CultureInfo.InvariantCulture)),
            Header(ErrorHeader, error),
            Header(MessageHeader, message.Length > MessageCharsMax ? message[..MessageCharsMax] : message),
        ],
    };

    private static async Task RepublishAsync(WalrusClient client, string topic, Delivery letter, Func<string, string?, Task>? check)
    {
        try
        {
            await (check?.Invoke(topic, letter.Data.FindHeader(GroupHeader)) ?? Task.CompletedTask).ConfigureAwait(false);
            _ = await client.PutAsync(topic, Revive(letter.Data)).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is ServerErrorException or not WalrusException)
        {
            // The next call would not see a locked letter.
            _ = await letter.ReleaseAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Removes the last set of failure headers.</summary>
    private static EntryData Revive(EntryData letter)
    {
        int last = letter.Headers.ToList().FindLastIndex(static header => header.Key == TopicHeader);
        return new()
        {
            Value = letter.Value,
            Key = letter.Key,
            Time = letter.Time,
            Headers =
            [
                .. letter.Headers.Where((header, index) => index < last || !header.Key.StartsWith(Start, StringComparison.Ordinal)),
                Header(OnlyGroupHeader, letter.FindHeader(GroupHeader) ?? ""),
            ],
        };
    }

    private static KeyValuePair<string, ReadOnlyMemory<byte>?> Header(string name, string value) =>
        new(name, Encoding.UTF8.GetBytes(value));
}
