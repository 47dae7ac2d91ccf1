using System.Net;
using System.Net.Sockets;

namespace Walrus.Cli.Tests.Broker;

/// <summary>
/// An address at which nobody listens: connections are refused. The port is held, so that no other test's broker is given it meanwhile.
/// </summary>
internal sealed class NoBroker : IDisposable
{
    private readonly Socket _held = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public NoBroker() => _held.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    public string Address => $"127.0.0.1:{((IPEndPoint)_held.LocalEndPoint!).Port}";

    public void Dispose() => _held.Dispose();
}
