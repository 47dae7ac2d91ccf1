using System.Reflection;

namespace Walrus.Broker.Configuration;

internal static class NodeVersion
{
    /// <summary>The version, such as <c>0.1.0</c>, without the commit suffix.</summary>
    public static string Text { get; } =
        (typeof(NodeVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown")
            .Split('+')[0];
}
