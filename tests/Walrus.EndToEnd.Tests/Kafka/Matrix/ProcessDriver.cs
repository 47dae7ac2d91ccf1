using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>A driver program of the folder Programs/drivers.</summary>
internal sealed class ProcessDriver : ClientDriver
{
    private readonly Process _process;
    private readonly ProcessLines _log;
    private readonly Task _listening;

    public ProcessDriver(string program, params IEnumerable<string> arguments)
    {
        ProcessStartInfo start = BuiltProgram.StartInfo(program, arguments, Path.GetTempPath());
        start.Environment["NODE_PATH"] = InstalledClients.NodeModules;
        _process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start.");
        _log = new ProcessLines(_process.StandardError);
        _listening = ListenAsync();
    }

    public override string Log => _log.Text;

    /// <summary>The deliveries that the share consumer has acknowledged so far, in order.</summary>
    public ConcurrentQueue<JobDelivery> Jobs { get; } = new();

    public void Work(string id, string servers, string topic) => Command($"work {id} {servers} {topic}");

    public override void Read(string id, string servers, string topic, long offset) => Command($"read {id} {servers} {topic} {offset}");

    public override void Follow(string id, string servers, string topic) => Command($"follow {id} {servers} {topic}");

    public override void Open(string servers, string topic) => Command($"open {servers} {topic}");

    public override void Send(int partition, int number) => Command($"send {partition} {number}");

    public override async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        await _listening.Soon();
        _process.Dispose();
    }

    private static T Parse<T>(string text)
        where T : IParsable<T> => T.Parse(text, CultureInfo.InvariantCulture);

    private void Command(string line)
    {
        try
        {
            _process.StandardInput.WriteLine(line);
        }
        catch (IOException)
        {
            // The driver has crashed. Its test reports the missing records with its log, and the other clients continue.
        }
    }

    private async Task ListenAsync()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            switch (line.Split(' '))
            {
                case ["version", .. var version]:
                    Version = string.Join(' ', version);
                    break;
                case ["record", var id, var partition, var offset, var time, var key, var value, var headers]:
                    DeliveredBy(id).Enqueue(new(Parse<int>(partition), Parse<long>(offset), Parse<long>(time), key, value, headers));
                    break;
                case ["acked", var partition, var number, var offset]:
                    Results.Enqueue(new(Parse<int>(partition), Parse<int>(number), Parse<long>(offset), Error: null));
                    break;
                case ["failed", var partition, var number, .. var message]:
                    Results.Enqueue(new(Parse<int>(partition), Parse<int>(number), Offset: -1, string.Join(' ', message)));
                    break;
                case ["job", var job, var count, var result]:
                    Jobs.Enqueue(new(job, Parse<int>(count), IsConfirmed: result == "confirmed"));
                    break;
                default:
                    throw new InvalidDataException($"The driver printed an unknown event: {line}");
            }
        }
    }
}

/// <summary>The delivery number <paramref name="Count"/> of a job, and whether the broker confirmed its acknowledgement.</summary>
internal sealed record JobDelivery(string Job, int Count, bool IsConfirmed);
