namespace Walrus;

/// <content>Bounds of the web console and of the API behind it.</content>
public static partial class Limits
{
    /// <summary>Maximum age of the cluster state that a page shows; more frequent requests get the cached state.</summary>
    public static readonly TimeSpan ConsoleLookInterval = TimeSpan.FromSeconds(1);

    /// <summary>Time between two looks while no page is open: for the lag of the last hour.</summary>
    public static readonly TimeSpan LagInterval = TimeSpan.FromSeconds(10);

    /// <summary>Looks that are remembered: an hour.</summary>
    public const int LagPointsMax = 360;

    /// <summary>Groups whose lag is remembered, 6 KiB each.</summary>
    public const int LagGroupsMax = 1_000;

    /// <summary>Events of the cluster that a node remembers.</summary>
    public const int TimelineEventsMax = 100;

    /// <summary>Events of one kind within this time are told as one.</summary>
    public static readonly TimeSpan TimelineMerge = TimeSpan.FromSeconds(5);

    /// <summary>How long a node has to say how it stands, before its last word counts.</summary>
    public static readonly TimeSpan FiguresPatience = TimeSpan.FromMilliseconds(500);

    /// <summary>Topics, groups or entries in one answer.</summary>
    public const int PageItemsMax = 500;

    /// <summary>The same when a question does not say.</summary>
    public const int PageItemsDefault = 50;

    /// <summary>Segments of a partition in one answer: the newest, with the others summed up.</summary>
    public const int PageSegmentsMax = 48;

    /// <summary>Partitions of each topic in a list of topics.</summary>
    public const int PagePartitionsMax = 8;

    /// <summary>Bytes of an entry's value in one answer when the question does not say, and at most.</summary>
    public const int PageValueBytesDefault = 1_024;

    /// <inheritdoc cref="PageValueBytesDefault"/>
    public const int PageValueBytesMax = 16 * 1024 * 1024;

    /// <summary>How long one question searches entries. The next goes on from there.</summary>
    public static readonly TimeSpan SearchTimeMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Documents that one live stream follows.</summary>
    public const int LiveDocumentsMax = 8;

    /// <summary>How long a login to the console holds.</summary>
    public static readonly TimeSpan ConsoleLoginMax = TimeSpan.FromHours(12);
}
