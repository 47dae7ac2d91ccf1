namespace Walrus;

/// <content>Consumer groups: what consumers may ask for, and what an owner remembers.</content>
public static partial class Limits
{
    /// <summary>Entries that one TAKE or RECEIVE brings at most: enough for any batch, little enough for one answer.</summary>
    public const int GroupEntriesMax = 1_000;

    /// <summary>
    /// Bytes of entries from which an answer to TAKE or RECEIVE gets no more of them; it has at least one. One read of a partition brings as many.
    /// </summary>
    public const int GroupAnswerBytes = 512 * 1024;

    /// <summary>Receipts of one ACK, RELEASE or EXTEND: what one RECEIVE can bring.</summary>
    public const int GroupReceiptsMax = GroupEntriesMax;

    /// <summary>Characters of a receipt: five numbers, of 75 digits and dots at most.</summary>
    public const int ReceiptCharsMax = 80;

    /// <summary>
    /// Entries of a group that consumers have, or had and gave back, at once: about 100 bytes each at the owner. Bounds the ranges of acknowledged entries
    /// above a position, too, because each gap between them is such an entry.
    /// </summary>
    public const int GroupInFlightMax = 10_000;

    /// <summary>Such entries of all groups of an owning node: about 100 MB.</summary>
    public const int GroupsInFlightMax = 1_000_000;

    /// <summary>Groups of one topic in each partition of the topic of cursors, so that a list of them fits an answer.</summary>
    public const int GroupsPerTopicMax = 512;

    /// <summary>Consumers of one node that wait at other nodes for entries; more are answered at once, so that appends find room on the links.</summary>
    public const int GroupWaitsForwardedMax = 1_024;

    /// <summary>The longest that a TAKE or RECEIVE waits for entries: less than a stopping node waits for its requests.</summary>
    public static readonly TimeSpan GroupWaitMax = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long such a request looks for entries at least, also when its client closes its side right behind it: longer than a flush and the way to the group's
    /// owner. After that the wait ends when the client leaves.
    /// </summary>
    public static readonly TimeSpan GroupLookMin = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// So often a node that stops asks owners to end what its consumers wait for: a question may have been on its way to them the time before.
    /// </summary>
    public static readonly TimeSpan GroupEndWaitsPause = TimeSpan.FromSeconds(1);

    /// <summary>The shortest visibility time: below it an acknowledgement cannot arrive in time.</summary>
    public static readonly TimeSpan GroupVisibilityMin = TimeSpan.FromMilliseconds(10);

    /// <summary>The longest visibility time; a consumer that needs longer extends it.</summary>
    public static readonly TimeSpan GroupVisibilityMax = TimeSpan.FromHours(12);

    /// <summary>After this time without a call, and with nothing in flight, an owner forgets how often entries that came back were handed out.</summary>
    public static readonly TimeSpan GroupIdleMax = TimeSpan.FromMinutes(10);

    /// <summary>The pause after entries were announced that could not be read: so often a partition is looked at that does not keep its word.</summary>
    public static readonly TimeSpan GroupWatchPause = TimeSpan.FromMilliseconds(50);
}
