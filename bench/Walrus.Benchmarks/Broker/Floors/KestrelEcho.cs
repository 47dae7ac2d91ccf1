using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Hosting;
using Walrus.Protocol;

namespace Walrus.Benchmarks.Broker.Floors;

/// <summary>A node without a broker: its listener with its settings, its frame reader, and OK for whatever comes.</summary>
internal sealed class KestrelEcho : ConnectionHandler
{
    private const int ConnectionReadBytesMax = 256 * 1024;

    private const int ConnectionWriteBytesMax = 512 * 1024;

    public static async Task<int> RunAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        builder.WebHost.UseSockets(sockets =>
        {
            sockets.MaxReadBufferSize = ConnectionReadBytesMax;
            sockets.MaxWriteBufferSize = ConnectionWriteBytesMax;
        });
        ListenOptions? listening = null;
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen =>
        {
            listening = listen;
            listen.UseConnectionHandler<KestrelEcho>();
        }));
        await using WebApplication app = builder.Build();
        await app.StartAsync();
        Console.WriteLine($"{EchoLine.Ready}{listening!.IPEndPoint!.Port}");
        await app.WaitForShutdownAsync();
        return 0;
    }

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        FrameReader frames = new(FrameLimits.BytesDefault);
        PipeReader input = connection.Transport.Input;
        PipeWriter output = connection.Transport.Output;
        try
        {
            while (await input.ReadAsync() is { IsCompleted: false } read)
            {
                ReadOnlySequence<byte> buffer = read.Buffer;
                while (frames.TryRead(ref buffer, out _) == FrameReadStatus.Frame)
                {
                    ResponseWriter.WriteOk(output);
                }

                input.AdvanceTo(buffer.Start, buffer.End);
                _ = await output.FlushAsync();
            }
        }
        catch (IOException)
        {
            // The load generator ends without a word.
        }
    }
}
