using Walrus.Cluster.Metadata;
using Walrus.Security;

namespace Walrus.Cluster.Tests.Metadata.Encoding;

public sealed class LoginByTests
{
    [Theory]
    [InlineData(LoginBy.Password, "01", 1)]
    [InlineData(LoginBy.Certificate, "03", 5)]
    [InlineData(LoginBy.Token, "05", 5)]
    public void Snapshot_WithAnAdministrator_EndsWithTheDocumentedBytes(LoginBy kind, string flags, int level)
    {
        User user = new("app") { IsAdministrator = true, LoginBy = kind };
        ChangeAccess command = new(0, [new SetUser(user)]);
        Scene scene = Scene.Of(1, level: 5);

        scene.Does(command);

        CommandLevels.LevelOf(command).Value.ShouldBe(level);
        Convert.ToHexString(scene.Snapshot()).ShouldEndWith("03617070" + flags + "000000" + "00");
        SnapshotCodec.Read(scene.Snapshot())!.Access.Users["app"].ShouldBe(user);
    }
}
