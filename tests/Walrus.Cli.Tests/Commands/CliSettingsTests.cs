using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Client;

namespace Walrus.Cli.Tests.Commands;

public sealed class CliSettingsTests
{
    /// <summary>Next to no time was shared out, too: with <c>--retry-for 1ms</c> every answer came too late.</summary>
    [Theory]
    [InlineData(0.001, 30, 30)]
    [InlineData(3, 30, 1)]
    [InlineData(30, 30, 10)]
    [InlineData(30, 2, 2)]
    public void TimeoutWhenRetried_OfSomeTime_LeavesSomeForAnotherConnection(double retryFor, double timeout, double expected) =>
        new CliSettings(
            new ServerList([new ServerAddress("localhost", 8080)]), OutputFormat.Text, TimeSpan.FromSeconds(timeout), Colours: false)
            .TimeoutWhenRetried(TimeSpan.FromSeconds(retryFor)).ShouldBe(TimeSpan.FromSeconds(expected));
}
