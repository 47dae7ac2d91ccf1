namespace Walrus.Cluster;

/// <summary>The result of a search by timestamp.</summary>
/// <param name="Fate">
/// <see cref="ReadFate.Entries"/> for a match. <see cref="ReadFate.AtEnd"/> only when every committed entry is known to be older.
/// </param>
/// <param name="Offset">The offset of the match.</param>
/// <param name="Time">The timestamp of the match.</param>
internal readonly record struct TimeSearch(ReadFate Fate, Offset Offset = default, EntryTimestamp Time = default);
