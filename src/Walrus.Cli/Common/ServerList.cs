using Walrus.Client;

namespace Walrus.Cli.Common;

/// <summary>The servers given by <c>--addr</c>.</summary>
internal sealed record ServerList(IReadOnlyList<ServerAddress> Servers)
{
    /// <summary>The security settings from the connection string, if <c>--addr</c> was one.</summary>
    public ClientSecurity Security { get; init; } = ClientSecurity.None;

    /// <summary>Names the server of a failed request, without implying that the others have failed too.</summary>
    public string OneOf => Servers.Count > 1 ? $"one of {this}" : ToString();

    /// <summary>Formats the addresses as a comma-separated list, as <c>--addr</c> accepts them.</summary>
    public override string ToString() => string.Join(',', Servers);
}
