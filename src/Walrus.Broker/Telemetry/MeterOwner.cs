using System.Diagnostics.Metrics;

namespace Walrus.Broker.Telemetry;

/// <summary>Tells a broker's meters from those of other brokers and engines in its process. OpenTelemetry listens to all of them.</summary>
internal sealed class MeterOwner(IMeterFactory factory, NodeId node, string storeDirectory)
{
    private readonly string _directory = Normalize(storeDirectory);

    public NodeId Node => node;

    /// <summary>True if the meter belongs to this broker or to the whole process.</summary>
    public bool Owns(Meter meter) => meter.Scope is { } scope ? ReferenceEquals(scope, factory) : (meter.Tags ?? []).All(Matches);

    private bool Matches(KeyValuePair<string, object?> tag) => tag.Key switch
    {
        "walrus.node.id" => Equals(tag.Value, node.Value),
        "walrus.store.directory" => tag.Value is string path && Normalize(path) == _directory,
        _ => true,
    };

    private static string Normalize(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
}
