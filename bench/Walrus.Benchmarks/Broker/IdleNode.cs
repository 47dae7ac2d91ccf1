using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Walrus.Benchmarks.Broker.Load;
using Walrus.Benchmarks.Cluster;
using Walrus.Client;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Broker;

/// <summary>What a node takes before anybody uses it, and what connections cost that once asked for something and are quiet.</summary>
internal static class IdleNode
{
    private const int Connections = 9_999; // One more than that is the client that makes the topic.
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(2);

    public static async Task MeasureAsync(BenchOptions options, GoalTable table)
    {
        List<(double Start, double Memory)> runs = await Series.MeasureAsync(options.Runs, async run =>
        {
            long began = Stopwatch.GetTimestamp();
            await using NodeProcess node = await NodeProcess.StartAsync(new NodeSettings(Path.Combine(options.Directory, $"idle-{run}")));
            TimeSpan start = Stopwatch.GetElapsedTime(began);
            await Task.Delay(Rest);
            return (start.TotalSeconds, node.RssAnonBytes() / 1e6);
        });
        double seconds = runs.Select(run => run.Start).Median();
        double memory = runs.Select(run => run.Memory).Median();
        table.Line("one node, from start to ready, empty store", $"{seconds:N2} s", "1 s", seconds, Goal.AtMost(1));
        table.Line("one node, idle, anonymous memory", $"{memory:N0} MB", "80 MB", memory / 80, Goal.AtMost(1));

        double connected = await ConnectAsync(options);
        table.Line(
            $"one node, {Connections:N0} idle connections, anonymous memory for them",
            $"{connected:N0} MB",
            "200 MB",
            connected / 200,
            Goal.AtMost(1));
    }

    private static async Task<double> ConnectAsync(BenchOptions options)
    {
        await using BenchCluster cluster = await BenchCluster.StartAsync(Path.Combine(options.Directory, "connections"), 1);
        LoadLine line = new(cluster[1].Client, LoadVerb.Put, "idle") { Bytes = PutRate.EntryBytes };
        await using (WalrusClient client = cluster[1].Connect())
        {
            await client.RegisterAsync(LoadLine.TopicName(line.Name, 0));
        }

        long before = cluster[1].RssAnonBytes();
        List<Socket> sockets = [];
        try
        {
            byte[] request = new RequestFrames(line, 0).Bytes;
            byte[] answer = new byte[sizeof(uint) + 2];
            for (int i = 0; i < Connections; i++)
            {
                Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                sockets.Add(socket);
                await socket.ConnectAsync(line.Address);
                _ = await socket.SendAsync(request);
                int received = await socket.ReceiveAsync(answer);
                if (received != answer.Length)
                {
                    throw new InvalidOperationException(
                        string.Create(CultureInfo.InvariantCulture, $"Connection {i} got {received} bytes for an answer."));
                }
            }

            await Task.Delay(Rest);
            return (cluster[1].RssAnonBytes() - before) / 1e6;
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }
    }
}
