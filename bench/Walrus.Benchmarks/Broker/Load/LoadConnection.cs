using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Walrus.Cli.Bench.Latency;

namespace Walrus.Benchmarks.Broker.Load;

/// <summary>One connection of a load: sends prepared bytes, counts answers, and knows when each request was sent or due.</summary>
internal sealed unsafe class LoadConnection : IDisposable
{
    /// <summary>Requests whose times are kept; more on their way is a broker that has stopped answering.</summary>
    private const int TimesKept = 1 << 16;

    private readonly Socket _socket;
    private readonly RequestFrames _requests;
    private readonly AnswerReader _answers = new();
    private readonly long[] _since = new long[TimesKept];
    private long _asked;
    private long _answered;

    public LoadConnection(LoadLine line, int number)
    {
        _socket = new Socket(line.Address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        _socket.Connect(line.Address);
        _requests = new RequestFrames(line, number);
        if (line.First.Length > 0)
        {
            Begin(line.First);
        }
    }

    public int Handle => (int)_socket.Handle;

    public AnswerReader Answers => _answers;

    /// <summary>Sends <paramref name="count"/> requests that were due at <paramref name="since"/>.</summary>
    public void Ask(int count, long since)
    {
        while (count > 0)
        {
            int now = count;
            (int from, int length) = _requests.Take(ref now);
            count -= now;
            for (int i = 0; i < now; i++)
            {
                _since[_asked++ % TimesKept] = since;
            }

            Send(from, length);
        }

        if (_asked - _answered > TimesKept)
        {
            throw new InvalidOperationException("The broker is behind by more requests than a connection may have.");
        }
    }

    /// <summary>Takes what has come, and says how many answers that were.</summary>
    public int Receive(Span<byte> buffer, LatencyHistogram latencies)
    {
        nint received;
        fixed (byte* bytes = buffer)
        {
            received = SocketCalls.Receive(Handle, bytes, (nuint)buffer.Length, SocketCalls.DontWait);
        }

        if (received <= 0)
        {
            throw new IOException("The broker has closed a connection.");
        }

        int answers = _answers.Read(buffer[..(int)received]);
        Bytes += received;
        long now = Stopwatch.GetTimestamp();
        for (int i = 0; i < answers; i++)
        {
            latencies.Record(Stopwatch.GetElapsedTime(_since[_answered++ % TimesKept], now));
        }

        return answers;
    }

    /// <summary>Bytes received.</summary>
    public long Bytes { get; private set; }

    public void Dispose() => _socket.Dispose();

    private void Begin(string request)
    {
        using NetworkStream stream = new(_socket);
        stream.Write([.. BitConverter.GetBytes(request.Length), .. Encoding.ASCII.GetBytes(request)]);
        using BinaryReader reader = new(stream);
        string answer = Encoding.UTF8.GetString(reader.ReadBytes(reader.ReadInt32()));
        if (!answer.StartsWith("OK", StringComparison.Ordinal))
        {
            throw new InvalidOperationException(answer);
        }
    }

    private void Send(int from, int length)
    {
        fixed (byte* bytes = _requests.Bytes)
        {
            while (length > 0)
            {
                nint sent = SocketCalls.Send(Handle, bytes + from, (nuint)length, SocketCalls.NoSignal);
                if (sent <= 0)
                {
                    throw new IOException("The broker has closed a connection.");
                }

                from += (int)sent;
                length -= (int)sent;
            }
        }
    }
}
