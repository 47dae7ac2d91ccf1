using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Walrus.Storage;
using Walrus.Storage.Files;

namespace Walrus.Benchmarks.Kafka;

/// <summary>
/// The floor for a node's processor time: one thread receives blocks of 1 MB over the loopback, computes their checksum, and writes them
/// through the page cache to new files. It parses nothing and answers nothing. A full file is flushed and leaves the cache, as a kept one
/// does.
/// </summary>
internal static class BareIntake
{
    private const int BlockBytes = 1_000_000;
    private const int BlocksOfFile = 64;
    private const string ThreadTimes = "/proc/thread-self/schedstat";

    /// <summary>The receiving thread's processor time; not a number where the system does not tell it.</summary>
    public static async Task<double> MicrosecondsPerByteAsync(string directory, TimeSpan time)
    {
        if (!File.Exists(ThreadTimes))
        {
            return double.NaN;
        }

        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        DirectoryInfo files = Directory.CreateDirectory(Path.Combine(directory, "intake"));
        Task<double> receiving = Task.Run(() => Receive(listener, files.FullName));
        await Task.Run(() => Send((IPEndPoint)listener.LocalEndpoint, time));
        double microseconds = await receiving;
        files.Delete(recursive: true);
        return microseconds;
    }

    private static void Send(IPEndPoint to, TimeSpan time)
    {
        byte[] block = new byte[BlockBytes];
        new Random(1).NextBytes(block);
        using TcpClient client = new();
        client.Connect(to);
        for (Stopwatch watch = Stopwatch.StartNew(); watch.Elapsed < time;)
        {
            client.GetStream().Write(block);
        }
    }

    private static double Receive(TcpListener listener, string directory)
    {
        using TcpClient client = listener.AcceptTcpClient();
        OsFileSystem files = new(JournalBackend.Positioned);
        byte[] block = new byte[BlockBytes];
        double before = ThreadMicroseconds();
        long blocks = 0;
        for (int inFile = BlocksOfFile; inFile == BlocksOfFile; blocks += inFile)
        {
            using IFile file = files.Open(Path.Combine(directory, blocks.ToString(CultureInfo.InvariantCulture)), FileOpening.New);
            file.Reserve(BlocksOfFile * BlockBytes);
            for (inFile = 0;
                inFile < BlocksOfFile && client.GetStream().ReadAtLeast(block, BlockBytes, throwOnEndOfStream: false) == BlockBytes;
                inFile++)
            {
                _ = BitConverter.TryWriteBytes(block, Crc32C.Compute(block));
                file.Write((long)inFile * BlockBytes, block);
            }

            file.Flush();
            file.LeaveCache();
        }

        return (ThreadMicroseconds() - before) / (blocks * BlockBytes);
    }

    private static double ThreadMicroseconds() =>
        double.Parse(File.ReadAllText(ThreadTimes).Split(' ')[0], CultureInfo.InvariantCulture) / 1_000;
}
