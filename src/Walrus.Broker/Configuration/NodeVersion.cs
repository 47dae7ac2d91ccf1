using System.Reflection;

namespace Walrus.Broker.Configuration;

internal static class NodeVersion
{
    /// <summary>The version of the packages, such as <c>0.1.812</c>.</summary>
    public static string Text { get; } =
        typeof(NodeVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown";
}
