using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Terminal;
using Walrus.Cli.Tests.Broker;

namespace Walrus.Cli.Tests.Commands;

public sealed class TerminalTests
{
    [Fact]
    public async Task Output_Gathered_GoesOutWhenItIsEnough()
    {
        using var stream = new MemoryStream();
        var output = new ByteOutput(stream);

        output.Write(new byte[ByteOutput.BufferBytes - 1]);
        await output.FlushIfFullAsync(CancellationToken.None);
        stream.Length.ShouldBe(0);
        output.Write("ö");
        await output.FlushIfFullAsync(CancellationToken.None);
        stream.Length.ShouldBe(ByteOutput.BufferBytes + 1);
        output.WriteLine("x"u8);
        await output.FlushAsync(CancellationToken.None);

        Encoding.UTF8.GetString(stream.ToArray().AsSpan(ByteOutput.BufferBytes - 1)).ShouldBe("öx\n");
    }

    [Fact]
    public async Task Output_FlushCancelled_IsStillThere()
    {
        using var stream = new MemoryStream();
        var output = new ByteOutput(stream);

        output.WriteLine("taken for good"u8);
        await Should.ThrowAsync<OperationCanceledException>(() => output.FlushAsync(new CancellationToken(canceled: true)));
        await output.FlushAsync(CancellationToken.None);

        Encoding.UTF8.GetString(stream.ToArray()).ShouldBe("taken for good\n");
    }

    [Theory]
    [InlineData("get logs")]
    [InlineData("export logs")]
    [InlineData("")]
    public async Task Output_ToAFullDisk_IsAFailureOfOneLine(string command)
    {
        await using var broker = new FakeBroker();
        broker.Put("logs", "a");
        using var output = new FullDisk();
        using var harness = new CliHarness { Output = output, Text = "GET logs\n" };

        var result = await harness.RunAsync([.. command.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--addr", broker.Address]);

        result.Code.ShouldBe((int)ExitCode.Refused);
        result.Error.ShouldMatch(@"\Awalrus-cli: .*output.*No space left on device\n\z");
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task Connecting_WithALongTimeout_IsLimitedOnlyIfThereIsAnotherAddress(int addresses, bool isLimited)
    {
        await using var broker = new FakeBroker();
        await using var other = new FakeBroker();
        var clock = new RecordingClock();
        using var harness = new CliHarness { Time = clock };

        var result = await harness.RunAsync(
            "topics", "--timeout", "2m", "--addr", string.Join(',', new[] { broker.Address, other.Address }.Take(addresses)));

        result.Code.ShouldBe(0);
        clock.Waits.Contains(CommandSession.CliConnectTimeout).ShouldBe(isLimited);
    }

    [Fact]
    public async Task Connecting_WaitsNoLongerThanAPersonDoes()
    {
        await using var broker = new FakeBroker();
        (await WaitsOf("topics")).ShouldContain(CommandSession.CliConnectTimeout);

        var waits = await WaitsOf("topics", "--timeout", "4s");
        waits.ShouldContain(TimeSpan.FromSeconds(4));
        waits.ShouldNotContain(CommandSession.CliConnectTimeout);

        async Task<IEnumerable<TimeSpan>> WaitsOf(params string[] args)
        {
            var clock = new RecordingClock();
            using var harness = new CliHarness { Time = clock };
            (await harness.RunAsync([.. args, "--addr", broker.Address])).Code.ShouldBe(0);
            return clock.Waits;
        }
    }

    [Fact]
    public void Interrupt_NobodyTakesIt_EndsTheProgram()
    {
        using var interrupts = new InterruptSignal();
        var taken = 0;

        interrupts.SendTo(() => taken++);
        interrupts.Raise();
        taken.ShouldBe(1);
        interrupts.Program.IsCancellationRequested.ShouldBeFalse();
        interrupts.SendTo(null);
        interrupts.Raise();

        interrupts.Program.IsCancellationRequested.ShouldBeTrue();
    }
}
