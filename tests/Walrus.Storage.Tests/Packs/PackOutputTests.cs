using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Packs;
using Walrus.Storage.Tests.Engine;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Packs;

public sealed class PackOutputTests
{
    private const int SectorBytes = 4_096;

    [Fact]
    public void Add_ToALargePack_LeavesOnlyAPartOfItUnflushed()
    {
        SimFileSystem disk = new(SectorBytes);
        disk.CreateDirectory("/packs");
        using IFile file = disk.Open("/packs/1.pack", FileOpening.NewOutput);
        using PackOutput output = new(file, new PackHeader(TestStore.CreateStoreIdentity(), new PackId(1), new Generation(1)));
        byte[] piece = new byte[PackOutput.WriteBytes];
        int most = 0;
        while (output.Position < 3L * PackOutput.FlushBytes)
        {
            output.Add(piece);
            most = Math.Max(most, disk.UnflushedSectors(file.Path) * SectorBytes);
        }

        most.ShouldBe(PackOutput.FlushBytes - PackOutput.WriteBytes);
    }
}
