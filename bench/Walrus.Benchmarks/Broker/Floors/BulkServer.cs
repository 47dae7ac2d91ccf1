using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Walrus.Benchmarks.Broker.Floors;

/// <summary>
/// Sends as fast as the loopback takes it: half a megabyte for each request, from one buffer, on a thread for each connection.
/// </summary>
internal static class BulkServer
{
    private const int AnswerBytes = 512 * 1024;

    public static int Run()
    {
        using Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        Console.WriteLine($"{EchoLine.Ready}{((IPEndPoint)listener.LocalEndPoint!).Port}");
        while (true)
        {
            Socket connection = listener.Accept();
            new Thread(() => Serve(connection)) { IsBackground = true }.Start();
        }
    }

    private static void Serve(Socket connection)
    {
        byte[] answer = new byte[sizeof(uint) + AnswerBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(answer, AnswerBytes);
        "OK "u8.CopyTo(answer.AsSpan(sizeof(uint)));
        byte[] request = new byte[64 * 1024];
        using NetworkStream stream = new(connection, ownsSocket: true);
        try
        {
            while (true)
            {
                stream.ReadExactly(request, 0, sizeof(uint));
                stream.ReadExactly(request, 0, (int)BinaryPrimitives.ReadUInt32LittleEndian(request));
                stream.Write(answer);
            }
        }
        catch (IOException)
        {
            // The load generator has ended.
        }
    }
}
