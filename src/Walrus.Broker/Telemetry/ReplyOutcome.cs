namespace Walrus.Broker.Telemetry;

/// <summary>The <c>outcome</c> label of the request metrics.</summary>
internal enum ReplyOutcome
{
    Ok,

    Empty,

    Error,
}
