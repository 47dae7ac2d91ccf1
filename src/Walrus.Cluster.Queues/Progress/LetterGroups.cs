using System.Security.Cryptography;
using System.Text;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Names the group of a dead-letter topic whose acknowledged offsets are one queue's closed letters
/// (docs/internals/decisions/0069-open-dead-letters.md). Lists of groups omit it.
/// </summary>
internal static class LetterGroups
{
    /// <summary>The most separate runs of closed letters in one partition. They are one record of a snapshot.</summary>
    public const int RangesMax = 100_000;

    /// <summary>The estimated heap use of one run, which the committed and the active state each hold.</summary>
    public const int RangeBytes = 64;

    private const string Prefix = "walrus-letters-";
    private const int HashBytes = 16;

    /// <summary>The names are hashed, because together they can exceed the length of a group's name.</summary>
    public static string HashOf(TopicName topic, string group) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{topic}\n{group}")), 0, HashBytes);

    public static CursorName Of(TopicName topic, string group) => new(Prefix + HashOf(topic, group));

    public static bool Contains(CursorName name) =>
        name.Value.Length == Prefix.Length + (2 * HashBytes) && name.Value.StartsWith(Prefix, StringComparison.Ordinal);
}
