namespace Walrus.Broker;

/// <summary>The type of client request into which a test injects an error, in any protocol.</summary>
public enum ClientRequest
{
    /// <summary>A request that writes records.</summary>
    Produce = 0,

    /// <summary>A request that reads records.</summary>
    Fetch = 1,

    /// <summary>A request that commits a Kafka transaction.</summary>
    Commit = 2,
}
