using Walrus.Backup;

namespace Walrus.Cli.Tests.Backup;

public sealed class RestoreTimeTests
{
    [Theory]
    [InlineData("2026-01-27", "2026-01-27T23:59:59.999Z")]
    [InlineData("2026-01-27 03:00:00.25 UTC", "2026-01-27T03:00:00.250Z")]
    [InlineData("9999-12-31", "9999-12-31T23:59:59.999Z")]
    [InlineData("2026-01-27T00:00:00Z", "2026-01-27T00:00:00.999Z")]
    [InlineData("2026-01-27 03:00 +02:00", "2026-01-27T01:00:00.999Z")]
    [InlineData("2026-01-27T03:00:00.000Z", "2026-01-27T03:00:00.000Z")]
    [InlineData("2026-01-27T03:00:00.120Z", "2026-01-27T03:00:00.120Z")]
    public void Parse_OfADateOrTime_ReturnsItsLastMoment(string text, string expected) =>
        BackupTime.Format(RestoreTime.Parse(text).ShouldNotBeNull()).ShouldBe(expected);

    [Theory]
    [InlineData("01/02/2026")]
    [InlineData("01.02.2026 10:00")]
    [InlineData("2026-01")]
    [InlineData("Jan 27")]
    [InlineData("03:00")]
    [InlineData("1769472000")]
    [InlineData("")]
    public void Parse_OfAnAmbiguousText_ReturnsNull(string text) => RestoreTime.Parse(text).ShouldBeNull();
}
