using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Walrus.Storage.Tests;

/// <summary>
/// Each engine allocates its write buffer on the pinned object heap, whose budget follows its live size. Without this array, whose pages
/// are never touched, every few engines cause a full garbage collection.
/// </summary>
internal static class PinnedHeapBallast
{
    private const int Bytes = 64 * 1024 * 1024;

    [ModuleInitializer]
    internal static void Allocate() => _ = GCHandle.Alloc(GC.AllocateUninitializedArray<byte>(Bytes, pinned: true));
}
