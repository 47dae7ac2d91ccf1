using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// The broker supports only UTF-8 values without keys, headers or timestamps. The request had no effect. To fix this, upgrade every node
/// that runs version 0.1, then run <c>walrus-cli cluster level 1</c>.
/// </summary>
public sealed class BrokerTooOldException : ServerErrorException
{
    /// <summary>Creates the exception.</summary>
    public BrokerTooOldException()
        : base(
            "This broker supports only text values. Keys, headers, timestamps and binary values need a broker version above 0.1 and "
                + "cluster format level 1 (walrus-cli cluster level 1).",
            ServerErrorCode.UnknownCommand)
    {
    }
}
