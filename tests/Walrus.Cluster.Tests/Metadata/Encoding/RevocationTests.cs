using Walrus.Cluster.Metadata;
using Walrus.Security;

namespace Walrus.Cluster.Tests.Metadata.Encoding;

public sealed class RevocationTests
{
    private static readonly ChangeAccess Revoke = new(0, [new RevokeUser("app")]);

    [Fact]
    public void Revocation_BelowLevelTwo_IsRejected() => Scene.Of(1, level: 1).Refuses(Revoke, MetadataError.UnknownCommand);

    [Fact]
    public void Snapshot_WithARevocation_EndsWithTheDocumentedBytes()
    {
        Scene scene = Scene.Of(1, level: 2);
        scene.Does(Revoke);
        Convert.ToHexString(scene.Snapshot()).ShouldEndWith("80010000" + "01" + "03617070" + "01");
        SnapshotCodec.Read(scene.Snapshot())!.Access.IsRevoked("app").ShouldBeTrue();
    }
}
