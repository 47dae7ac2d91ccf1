using System.Diagnostics;
using System.Globalization;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka.Traffic;

/// <summary>
/// Traffic by kafkajs: Programs/traffic.js, which prints a line for each thing that the ledger is to know, and stops producing when its
/// input ends.
/// </summary>
internal sealed class KafkaJsTraffic : KafkaTraffic
{
    private readonly Process _process;
    private readonly ProcessLines _log;
    private readonly TaskCompletionSource _produced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _listening;

    public KafkaJsTraffic(string servers, string topic)
    {
        string[] arguments =
        [
            InstalledClients.ProgramOf("traffic.js"),
            servers,
            topic,
            .. new[] { Partitions, Members, Period.TotalMilliseconds }.Select(static number =>
                number.ToString(CultureInfo.InvariantCulture)),
        ];
        ProcessStartInfo start = BuiltProgram.StartInfo("node", arguments, Path.GetTempPath());
        start.Environment["NODE_PATH"] = InstalledClients.NodeModules;
        _process = Process.Start(start) ?? throw new InvalidOperationException("node did not start.");
        _log = new ProcessLines(_process.StandardError);
        _listening = ListenAsync();
    }

    public override string Name => "kafkajs";

    public override string Log => _log.Text;

    public override async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _listening;
        await _log.Ended;
        _process.Dispose();
    }

    protected override Task StopProducingAsync()
    {
        _process.StandardInput.Close();
        return _produced.Task;
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static TimeSpan Time(string milliseconds) =>
        TimeSpan.FromMilliseconds(double.Parse(milliseconds, CultureInfo.InvariantCulture));

    private async Task ListenAsync()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            switch (line.Split(' '))
            {
                case ["acknowledged", var partition, var number, var at]:
                    Ledger.Acknowledged(Number(partition), Number(number), Time(at));
                    break;
                case ["read", var partition, var offset, var number, var due, var at]:
                    Ledger.Read(Number(partition), Number(offset), Number(number), Time(due), Time(at));
                    break;
                case ["assigned", var member, var id, .. var partitions]:
                    Ledger.Assigned(Number(member), id, [.. partitions.Select(Number)]);
                    break;
                case ["left", var member]:
                    Ledger.Left(Number(member));
                    break;
                case ["produced"]:
                    _produced.TrySetResult();
                    break;
                default:
                    Ledger.Fail(line);
                    break;
            }
        }

        Ledger.Fail("the program has ended");
        _produced.TrySetResult();
    }
}
