namespace Walrus.Kafka;

/// <summary>Which names Kafka allows for topics.</summary>
public static class KafkaNames
{
    private const int CharsMax = 249;

    /// <summary>1 to 249 letters, digits, <c>.</c>, <c>_</c> and <c>-</c>; neither <c>.</c> nor <c>..</c></summary>
    public static bool IsValid(string name) =>
        name.Length is > 0 and <= CharsMax && name is not "." and not ".." && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-');

    /// <summary>True for the names of Kafka's internal topics, which clients and tools hide or treat specially.</summary>
    public static bool IsReserved(string name) =>
        name is "__consumer_offsets" or "__transaction_state" or "__share_group_state" or "__cluster_metadata";

    /// <summary>The error message for an attempt to create a topic with a reserved name.</summary>
    public static string ReservedReason(string name) => $"'{name}' is reserved for an internal topic of Kafka; choose another name";

    /// <summary>Whether metrics of two topics would have one name: Kafka makes no topic that would differ from another in <c>.</c> and <c>_</c> only.</summary>
    public static bool Collide(string one, string other) => one.Replace('.', '_') == other.Replace('.', '_');
}
