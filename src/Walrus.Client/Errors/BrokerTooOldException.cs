using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// The broker takes and gives text only: it is of version 0.1, or a member of its cluster is, or the cluster's level was not raised since
/// (<c>walrus-cli cluster level 1</c>). Nothing was done. Keys, headers, times and values that are no UTF-8 need a newer one.
/// </summary>
public sealed class BrokerTooOldException : ServerErrorException
{
    /// <summary>Says what to do.</summary>
    public BrokerTooOldException()
        : base("This broker supports only text values. Keys, headers, timestamps and binary values need a version above 0.1 and format level 1 (walrus-cli cluster level 1).", ServerErrorCode.UnknownCommand)
    {
    }
}
