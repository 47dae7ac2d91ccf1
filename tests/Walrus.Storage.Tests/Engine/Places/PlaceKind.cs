using System.Reflection;
using Xunit.Sdk;

namespace Walrus.Storage.Tests.Engine.Places;

/// <summary>What an engine can stand on.</summary>
public enum PlaceKind
{
    Simulated,
    Mapped,
    MappedReads,
    Positioned,

    /// <summary>Where the kernel refuses io_uring, the same as <see cref="MappedReads"/>.</summary>
    IoUring,

    /// <summary>A simulated disk whose journal files link the flush behind the write.</summary>
    SimulatedLinked,
}

/// <summary>
/// Runs a theory on the kinds of place that differ in what the engine does: a simulated disk, one whose flushes are linked to writes, and
/// real files. <c>WALRUS_PLACES=all</c>, which <c>make test-all</c> sets, adds the other ways to write real files; what those do by
/// themselves <c>JournalFileSuite</c> tests on each of them.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class EveryPlaceAttribute : DataAttribute
{
    private static readonly PlaceKind[] Kinds = Environment.GetEnvironmentVariable("WALRUS_PLACES") == "all"
        ? Enum.GetValues<PlaceKind>()
        : [PlaceKind.Simulated, PlaceKind.SimulatedLinked, PlaceKind.MappedReads];

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => Kinds.Select(kind => new object[] { kind });
}

/// <summary>What the kinds stand for.</summary>
internal static class PlaceKinds
{
    public static JournalBackend Backend(this PlaceKind kind) => kind switch
    {
        PlaceKind.Mapped => JournalBackend.Mapped,
        PlaceKind.IoUring => JournalBackend.IoUring,
        PlaceKind.MappedReads => JournalBackend.MappedReads,
        _ => JournalBackend.Positioned,
    };
}
