using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Links;
using Walrus.Storage;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// The dependencies of a <see cref="ClusterNode"/>. The caller owns the engine and the links, and disposes them after the node.
/// </summary>
internal sealed record NodeDependencies(
    LogEngine Engine,
    string Directory,
    INodeLinks Links,
    Advertisement Advertised,
    NodeOptions Options,
    TimeProvider Time,
    ILoggerFactory Logging);
