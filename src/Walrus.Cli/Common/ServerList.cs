using Walrus.Client;

namespace Walrus.Cli.Common;

/// <summary>The nodes that <c>--addr</c> names.</summary>
/// <param name="Servers">One or more; any does everything.</param>
internal sealed record ServerList(IReadOnlyList<ServerAddress> Servers)
{
    /// <summary>What a connection string says beside the servers.</summary>
    public ClientSecurity Security { get; init; } = ClientSecurity.None;

    /// <summary>The addresses as they are typed.</summary>
    public override string ToString() => string.Join(',', Servers);
}
