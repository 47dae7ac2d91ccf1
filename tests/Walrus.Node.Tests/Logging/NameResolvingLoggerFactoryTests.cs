using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster.Metadata;

namespace Walrus.Node.Tests.Logging;

/// <summary>The parts of a node log numbers; people read names, with the numbers behind them.</summary>
public sealed partial class NameResolvingLoggerFactoryTests
{
    [Fact]
    public async Task Line_AboutASegmentAndANode_CallsThemByName()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(new() { NodeName = "orders-a" });
        Lines lines = new();
        using NameResolvingLoggerFactory loggers = new(lines);
        ILogger log = loggers.CreateLogger("x");
        TopicMetadata topic = node.Part.View.State.FindTopic(new TopicName("logs"))!;
        SegmentId segment = new(new PartitionId(topic.Id, new PartitionNumber(0)), new SegmentNumber(1));

        LogSealed(log, segment, node.Part.View.Own, 1.26);
        loggers.Follow(node.Part.View);
        LogSealed(log, segment, node.Part.View.Own, 1.26);
        LogRate(log, 1.26);

        lines.Written.ShouldBe([
            $"Segment {segment} is led by {node.Part.View.Own} for 1.3 s",
            $"Segment 1 of logs/0 ({segment}) is led by 1 (orders-a) for 1.3 s",
            "For 1.3 s",
        ]);
    }

    [LoggerMessage(1, LogLevel.Information, "Segment {Segment} is led by {Node} for {Seconds:F1} s")]
    private static partial void LogSealed(ILogger logger, SegmentId segment, NodeIncarnation node, double seconds);

    [LoggerMessage(2, LogLevel.Information, "For {Seconds:F1} s")]
    private static partial void LogRate(ILogger logger, double seconds);

    private sealed class Lines : ILoggerFactory, ILogger
    {
        public List<string> Written { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Written.Add(formatter(state, exception));

        public void Dispose()
        {
            // Nothing is held.
        }
    }
}
