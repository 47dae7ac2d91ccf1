namespace Walrus.Broker.Telemetry;

/// <summary>How a request ended, as the metrics name it.</summary>
internal enum ReplyOutcome
{
    /// <summary>Done.</summary>
    Ok,

    /// <summary>Nothing there.</summary>
    Empty,

    /// <summary>Refused or failed.</summary>
    Error,
}
