namespace Walrus;

/// <content>Limits for the web console and its API.</content>
public static partial class Limits
{
    /// <summary>Maximum age of the cluster state that a page shows; more frequent requests get the cached state.</summary>
    public static readonly TimeSpan ConsoleLookInterval = TimeSpan.FromSeconds(1);

    /// <summary>Consumer lag sampling interval while no console page is open.</summary>
    public static readonly TimeSpan LagInterval = TimeSpan.FromSeconds(10);

    /// <summary>Number of lag samples retained (one hour).</summary>
    public const int LagPointsMax = 360;

    /// <summary>Maximum groups with a lag history, at 6 KiB each.</summary>
    public const int LagGroupsMax = 1_000;

    /// <summary>Maximum cluster events in a node's timeline.</summary>
    public const int TimelineEventsMax = 100;

    /// <summary>Cluster events of the same kind that occur within this time are merged into one item of the console's timeline.</summary>
    public static readonly TimeSpan TimelineMerge = TimeSpan.FromSeconds(5);

    /// <summary>Timeout of a node statistics request, after which cached statistics are used.</summary>
    public static readonly TimeSpan FiguresPatience = TimeSpan.FromMilliseconds(500);

    /// <summary>Maximum page size for topics, groups and entries.</summary>
    public const int PageItemsMax = 500;

    /// <summary>Default page size.</summary>
    public const int PageItemsDefault = 50;

    /// <summary>Maximum segments listed per partition. Older segments are summarized.</summary>
    public const int PageSegmentsMax = 48;

    /// <summary>Maximum partitions shown per topic in the topic list.</summary>
    public const int PagePartitionsMax = 8;

    /// <summary>Default number of bytes of each record's value that the HTTP API returns when it lists records.</summary>
    public const int PageValueBytesDefault = 1_024;

    /// <summary>The most bytes of each record's value that a caller can request when the HTTP API lists records.</summary>
    public const int PageValueBytesMax = 16 * 1024 * 1024;

    /// <summary>Time limit of one search request. The next request resumes the search.</summary>
    public static readonly TimeSpan SearchTimeMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Maximum number of API resources that the console can subscribe to in one stream of live updates.</summary>
    public const int LiveDocumentsMax = 8;

    /// <summary>Lifetime of a console session.</summary>
    public static readonly TimeSpan ConsoleLoginMax = TimeSpan.FromHours(12);
}
