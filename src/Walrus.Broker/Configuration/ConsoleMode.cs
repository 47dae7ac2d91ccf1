namespace Walrus.Broker.Configuration;

internal enum ConsoleMode
{
    /// <summary>The console allows everything that the user's grants allow.</summary>
    On,

    /// <summary>The console and the HTTP API reject all changes.</summary>
    ReadOnly,

    /// <summary>The console and the HTTP API are disabled.</summary>
    Off,
}
