namespace Walrus.Broker.Configuration;

/// <summary>The host and port that a listener binds to. Port 0 lets the operating system choose a free port.</summary>
internal readonly record struct ListenAddress(string Host, int Port)
{
    /// <summary>Formats the address as <c>host:port</c>, with an IPv6 address in brackets.</summary>
    public override string ToString() => Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
}
