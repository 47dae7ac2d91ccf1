namespace Walrus.Kafka;

/// <summary>Kafka's rules for topic names.</summary>
public static class KafkaNames
{
    private const int CharsMax = 249;

    /// <summary>Whether the name has 1 to 249 ASCII letters, digits, dots, underscores or hyphens, and is not "." or "..".</summary>
    public static bool IsValid(string name) =>
        name.Length is > 0 and <= CharsMax
        && name is not "." and not ".."
        && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-');

    /// <summary>True for the names of Kafka's internal topics, which clients and tools hide or treat specially.</summary>
    public static bool IsReserved(string name) =>
        name is "__consumer_offsets" or "__transaction_state" or "__share_group_state" or "__cluster_metadata";

    /// <summary>The error message for an attempt to create a topic with a reserved name.</summary>
    public static string ReservedReason(string name) => $"'{name}' is reserved for an internal topic of Kafka; choose another name";

    /// <summary>
    /// Whether two names differ only in dots and underscores. Kafka rejects such topics, because their metric names would collide.
    /// </summary>
    public static bool Collide(string one, string other) => one.Replace('.', '_') == other.Replace('.', '_');
}
