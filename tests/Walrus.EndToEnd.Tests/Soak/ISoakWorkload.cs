namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>The producers and consumers of one feature.</summary>
internal interface ISoakWorkload
{
    /// <summary>The topic that the producers write.</summary>
    string Topic { get; }

    /// <summary>Grows while records get from the producers to the consumers.</summary>
    long Progress { get; }

    Task CreateAsync();

    /// <summary>Produces until <paramref name="stop"/>, and returns when the consumers have caught up.</summary>
    Task RunAsync(CancellationToken stop);

    /// <summary>Returns a check that a cluster has everything that is acknowledged now.</summary>
    Func<Site, Task> Checkpoint();
}
