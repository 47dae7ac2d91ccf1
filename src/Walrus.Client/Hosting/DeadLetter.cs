using System.Globalization;
using System.Text;

namespace Walrus.Client;

/// <summary>
/// Entries that a hosted consumer has given up lie in a topic of their own, as they were, with headers behind their own ones that say what failed.
/// <see cref="ReturnAsync"/> sends them back.
/// </summary>
public static class DeadLetter
{
    /// <summary>Header: the topic from which the entry came.</summary>
    public const string TopicHeader = "walrus-dead-topic";

    /// <summary>Header: its partition there.</summary>
    public const string PartitionHeader = "walrus-dead-partition";

    /// <summary>Header: its offset there.</summary>
    public const string OffsetHeader = "walrus-dead-offset";

    /// <summary>Header: the group whose consumer has given it up.</summary>
    public const string GroupHeader = "walrus-dead-group";

    /// <summary>Header: how often it was tried.</summary>
    public const string TriesHeader = "walrus-dead-tries";

    /// <summary>Header: the type of the last exception.</summary>
    public const string ErrorHeader = "walrus-dead-error";

    /// <summary>Header: its message, at most <see cref="MessageCharsMax"/> characters.</summary>
    public const string MessageHeader = "walrus-dead-message";

    /// <summary>Header of an entry that was sent back: hosted consumers of other groups, which have had it, pass it over.</summary>
    public const string OnlyGroupHeader = "walrus-only-group";

    private const string Start = "walrus-dead-";
    private const string ReturningGroup = "return";
    private const int MessageCharsMax = 1_000;

    /// <summary>
    /// Sends all dead letters of a topic back to where they came from, in their order, and returns how many that were. One that is interrupted goes on where it
    /// was; the last entry may then go back twice.
    /// </summary>
    /// <param name="client">Used for both topics.</param>
    /// <param name="deadLetterTopic">Such as <c>orders.billing.dead</c>.</param>
    /// <param name="cancellationToken">Stops between two entries.</param>
    /// <exception cref="WalrusException">See the client's remarks.</exception>
    public static async Task<int> ReturnAsync(WalrusClient client, string deadLetterTopic, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        int returned = 0;
        await foreach (Delivery letter in client.ReceiveAsync(deadLetterTopic, ReturningGroup, new GroupOptions { IsWhole = true }, cancellationToken).ConfigureAwait(false))
        {
            if (letter.Data.FindHeader(TopicHeader) is { } topic)
            {
                _ = await client.PutAsync(topic, Revive(letter.Data), cancellationToken: CancellationToken.None).ConfigureAwait(false);
                returned++;
            }

            _ = await letter.AckAsync(CancellationToken.None).ConfigureAwait(false); // Also of what is no dead letter: it would come again and again.
        }

        return returned;
    }

    /// <summary>The entry with what is to be known of its failure.</summary>
    internal static EntryData Of(Delivery delivery, string topic, string group, Exception failure) => new()
    {
        Value = delivery.Data.Value,
        Key = delivery.Data.Key,
        Time = delivery.Data.Time,
        Headers =
        [
            .. delivery.Data.Headers.Where(static header => !IsOurs(header.Key)),
            Header(TopicHeader, topic),
            Header(PartitionHeader, delivery.Partition.ToString(CultureInfo.InvariantCulture)),
            Header(OffsetHeader, delivery.Offset.ToString(CultureInfo.InvariantCulture)),
            Header(GroupHeader, group),
            Header(TriesHeader, delivery.Count.ToString(CultureInfo.InvariantCulture)),
            Header(ErrorHeader, failure.GetType().FullName!),
            Header(MessageHeader, failure.Message.Length > MessageCharsMax ? failure.Message[..MessageCharsMax] : failure.Message),
        ],
    };

    private static EntryData Revive(EntryData letter) => new()
    {
        Value = letter.Value,
        Key = letter.Key,
        Time = letter.Time,
        Headers = [.. letter.Headers.Where(static header => !IsOurs(header.Key)), Header(OnlyGroupHeader, letter.FindHeader(GroupHeader) ?? "")],
    };

    private static bool IsOurs(string name) => name.StartsWith(Start, StringComparison.Ordinal) || name == OnlyGroupHeader;

    private static KeyValuePair<string, ReadOnlyMemory<byte>?> Header(string name, string value) => new(name, Encoding.UTF8.GetBytes(value));
}
