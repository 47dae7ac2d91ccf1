using System.Reflection;
using Walrus.Testing;
using Xunit.Sdk;
using Xunit.v3;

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
/// real files. A run at full size adds the other ways to write real files. <c>JournalFileSuite</c> tests each of those by itself.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class EveryPlaceAttribute : DataAttribute
{
    private static readonly PlaceKind[] Kinds = Sizes.AreFull
        ? Enum.GetValues<PlaceKind>()
        : [PlaceKind.Simulated, PlaceKind.SimulatedLinked, PlaceKind.MappedReads];

    public override ValueTask<IReadOnlyCollection<ITheoryDataRow>> GetData(MethodInfo testMethod, DisposalTracker disposalTracker) =>
        new([.. Kinds.Select(static kind => new TheoryDataRow(kind))]);

    public override bool SupportsDiscoveryEnumeration() => true;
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
