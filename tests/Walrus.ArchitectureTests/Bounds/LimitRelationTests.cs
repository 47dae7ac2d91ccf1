using System.Globalization;
using System.Reflection;
using Walrus.Broker.Configuration;
using Walrus.Client;
using Walrus.Consensus;
using Walrus.Node.Options;
using Walrus.Storage;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics;

namespace Walrus.ArchitectureTests.Bounds;

/// <summary>What must hold between limits, because memory or a number's width depends on it.</summary>
public sealed class LimitRelationTests
{
    private const long PageBytes = 4096;

    [Fact]
    public void Ranges_OfEveryLimit_AreInOrder()
    {
        const BindingFlags Declared = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        (string Lower, string Upper)[] bounds = [("Min", "Default"), ("Default", "Max"), ("Min", "Max")];
        Type[] roots = [typeof(FrameLimits), typeof(LogOptions), typeof(RaftOptions), typeof(NodeOptions), typeof(WalrusClientOptions)];
        (FieldInfo Lower, FieldInfo Upper)[] ranges =
        [
            .. from type in roots.SelectMany(static root => root.Assembly.GetTypes())
               where !type.IsEnum && !type.ContainsGenericParameters
               from lower in type.GetFields(Declared)
               from bound in bounds
               where lower.Name.EndsWith(bound.Lower, StringComparison.Ordinal)
               let upper = type.GetField(lower.Name[..^bound.Lower.Length] + bound.Upper, Declared)
               where upper is not null
               select (lower, upper),
        ];

        ranges.Length.ShouldBeGreaterThan(5);
        foreach ((FieldInfo lower, FieldInfo upper) in ranges)
        {
            Number(lower.GetValue(null)!).ShouldBeLessThanOrEqualTo(Number(upper.GetValue(null)!), $"{lower.DeclaringType}.{lower.Name}");
        }
    }

    [Fact]
    public void BatchOffsets_FitIntoInt32()
    {
        BatchLimits.EntriesMax.ShouldBeLessThan(int.MaxValue / 2);
        BatchLimits.EntriesMax.ShouldBeGreaterThan(BatchLimits.EntryHeadersMax);
    }

    [Theory]
    [InlineData(LogOptions.JournalFileBytesMin)]
    [InlineData(LogOptions.JournalFileBytesDefault)]
    [InlineData(LogOptions.JournalFileBytesMax)]
    public void JournalFile_IsWholePages_WithPositionsOf31Bits(long bytes)
    {
        (bytes % PageBytes).ShouldBe(0);
        (bytes - 1).ShouldBeLessThan(int.MaxValue);
    }

    /// <summary>
    /// The node promises less than 300 MB of memory of its own under load; what the engine may hold must leave room for the rest.
    /// </summary>
    [Fact]
    public void EngineBuffers_TogetherWithTheCache_LeaveRoomInTheNode()
    {
        long cached = (long)EntryCache.CacheBatches * PartitionReader.EntryCacheBatchBytesMax;
        long pooled = (long)EngineContext.PooledBatchesMax * BatchBuilder.BufferBytesKept;
        (StagingBudget.StagedBytesMax + cached + pooled).ShouldBeLessThan(200L * 1024 * 1024);
    }

    /// <summary>The runtime's timers take up to 2^32 - 2 milliseconds.</summary>
    [Fact]
    public void Waits_FitIntoTheTimersOfTheRuntime()
    {
        WalrusClientOptions.WaitMax.TotalMilliseconds.ShouldBeLessThan(uint.MaxValue - 1);
        FsyncSchedule.IntervalMax.TotalMilliseconds.ShouldBeLessThan(uint.MaxValue - 1);
        EnvironmentSettings.MonitorIntervalMax.TotalMilliseconds.ShouldBeLessThan(uint.MaxValue - 1);
        ClientFlags.FrameIdleMax.TotalMilliseconds.ShouldBeLessThan(uint.MaxValue - 1);
    }

    private static double Number(object value) =>
        value is TimeSpan time ? time.TotalMilliseconds : Convert.ToDouble(value, CultureInfo.InvariantCulture);
}
