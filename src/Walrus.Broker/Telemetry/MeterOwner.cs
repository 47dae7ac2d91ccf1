using System.Diagnostics.Metrics;

namespace Walrus.Broker.Telemetry;

/// <summary>Tells a broker's meters from those of other brokers and engines in its process. OpenTelemetry listens to all of them.</summary>
internal sealed class MeterOwner(IMeterFactory factory, NodeId node, string storeDirectory)
{
    private readonly string _directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(storeDirectory));

    public NodeId Node => node;

    /// <summary>True if the meter belongs to this broker or to the whole process.</summary>
    public bool Owns(Meter meter) => meter.Scope is { } scope ? ReferenceEquals(scope, factory) : (meter.Tags ?? []).All(Matches);

    private bool Matches(KeyValuePair<string, object?> tag) => tag.Key switch
    {
        "walrus.node.id" => Equals(tag.Value, node.Value),
        "walrus.store.directory" => Equals(tag.Value, _directory),
        _ => true,
    };
}
