namespace Walrus.Broker.Configuration;

/// <summary>A startup failure that the operator can fix. The message is a single line for stderr.</summary>
internal sealed class NodeStartException(string message, Exception? inner = null) : Exception(message, inner);
