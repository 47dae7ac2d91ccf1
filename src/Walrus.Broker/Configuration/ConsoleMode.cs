namespace Walrus.Broker.Configuration;

/// <summary>What the web console may do.</summary>
internal enum ConsoleMode
{
    /// <summary>Whatever its user may do.</summary>
    On,

    /// <summary>Show, and change nothing.</summary>
    ReadOnly,

    /// <summary>There is none, and no API.</summary>
    Off,
}
