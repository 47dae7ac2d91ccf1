using System.Globalization;
using System.Reflection;

namespace Walrus.ArchitectureTests.Bounds;

/// <summary>What must hold between limits, because memory or a number's width depends on it.</summary>
public sealed class LimitRelationTests
{
    private const long PageBytes = 4096;

    [Fact]
    public void Ranges_OfEveryLimit_AreInOrder()
    {
        Dictionary<string, double> values = typeof(Limits).GetFields(BindingFlags.Static | BindingFlags.Public)
            .ToDictionary(field => field.Name, field => Number(field.GetValue(null)!), StringComparer.Ordinal);
        int compared = 0;
        foreach ((string name, double value) in values)
        {
            value.ShouldBeGreaterThan(0, name);
            foreach ((string lower, string upper) in new[] { ("Min", "Default"), ("Default", "Max"), ("Min", "Max") })
            {
                if (name.EndsWith(lower, StringComparison.Ordinal) && values.TryGetValue(name[..^lower.Length] + upper, out double above))
                {
                    value.ShouldBeLessThanOrEqualTo(above, name);
                    compared++;
                }
            }
        }

        compared.ShouldBeGreaterThan(5);
    }

    [Fact]
    public void BatchOffsets_FitIntoInt32()
    {
        Limits.BatchEntriesMax.ShouldBeLessThan(int.MaxValue / 2);
        Limits.BatchEntriesMax.ShouldBeGreaterThan(Limits.EntryHeadersMax);
    }

    [Theory]
    [InlineData(Limits.JournalFileBytesMin)]
    [InlineData(Limits.JournalFileBytesDefault)]
    [InlineData(Limits.JournalFileBytesMax)]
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
        long cached = (long)Limits.EntryCacheBatches * Limits.EntryCacheBatchBytesMax;
        long pooled = (long)Limits.PooledBatchesMax * Limits.BatchBufferBytesKept;
        (Limits.StagedBytesMax + cached + pooled).ShouldBeLessThan(200L * 1024 * 1024);
    }

    /// <summary>The runtime's timers take up to 2^32 - 2 milliseconds.</summary>
    [Fact]
    public void Waits_FitIntoTheTimersOfTheRuntime()
    {
        Limits.ClientWaitMax.TotalMilliseconds.ShouldBeLessThan(uint.MaxValue - 1);
        Limits.FsyncIntervalMax.TotalMilliseconds.ShouldBeLessThan(uint.MaxValue - 1);
        Limits.MonitorIntervalMax.TotalMilliseconds.ShouldBeLessThan(uint.MaxValue - 1);
        Limits.FrameIdleMax.TotalMilliseconds.ShouldBeLessThan(uint.MaxValue - 1);
    }

    private static double Number(object value) =>
        value is TimeSpan time ? time.TotalMilliseconds : Convert.ToDouble(value, CultureInfo.InvariantCulture);
}
