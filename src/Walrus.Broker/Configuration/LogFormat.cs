namespace Walrus.Broker.Configuration;

internal enum LogFormat
{
    Text,

    /// <summary>One JSON object per line, for log collectors.</summary>
    Json,
}
