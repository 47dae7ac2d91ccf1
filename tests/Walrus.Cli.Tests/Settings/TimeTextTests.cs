using Walrus.Cli.Settings;

namespace Walrus.Cli.Tests.Settings;

public sealed class TimeTextTests
{
    /// <summary>2027-01-15T08:00Z.</summary>
    private const long Eight = 1_800_000_000_000;

    [Theory]
    [InlineData("1h30m", 5_400_000)]
    [InlineData("1d2h3m4s5ms", 93_784_005)]
    [InlineData("1m5ms", 60_005)]
    [InlineData("1.5h", 5_400_000)]
    [InlineData("9223372036854775807ms", long.MaxValue)]
    [InlineData("PT5M", 300_000)]
    [InlineData("P1DT0.0001S", 86_400_001)]
    [InlineData("p2w", 1_209_600_000)]
    public void Duration_InPartsOrIso8601_IsParsed(string text, long expected)
    {
        UnitText.TryTime(text, out var milliseconds).ShouldBeTrue();
        milliseconds.ShouldBe(expected);
        UnitText.FindAmbiguity(text).ShouldBeNull();
    }

    [Theory]
    [InlineData("")]
    [InlineData("P")]
    [InlineData("PT")]
    [InlineData("P1M")]
    [InlineData("P1Y")]
    [InlineData("5M")]
    [InlineData("1d5M")]
    [InlineData("1h30")]
    [InlineData("30m1h")]
    [InlineData("-PT5M")]
    [InlineData("999999999999d1h")]
    public void Duration_MalformedOrOfUnknownLength_IsRejected(string text) => UnitText.TryTime(text, out _).ShouldBeFalse();

    [Theory]
    [InlineData("2027-01-15T08:00Z", 0)]
    [InlineData("2027-01-15 09:00:00+01", 0)]
    [InlineData("2027-01-15T02:30:00-0530", 0)]
    [InlineData("2027-01-15T09:00+01:00", 0)]
    [InlineData("2027-01-15 08:00:00.25 UTC", 250)]
    [InlineData("2027-01-15 08:00:00.123456789 +0000 UTC", 124)]
    [InlineData("2027-01-15T08:00:00.000000001Z", 1)]
    [InlineData("2027-01-15", -8 * 3_600_000)]
    public void Date_AsDatabasesAndLanguagesPrintIt_IsParsedAndNeverEarly(string text, long afterEight) =>
        TimeText.Parse(text).ShouldNotBeNull().ToUnixMilliseconds(roundsUp: true).ShouldBe(Eight + afterEight);

    [Fact]
    public void Date_ForAPosition_DropsWhatIsBelowAMillisecond() =>
        TimeText.Parse("2027-01-15T08:00:00.0019Z").ShouldNotBeNull().ToUnixMilliseconds(roundsUp: false).ShouldBe(Eight + 1);

    [Theory]
    [InlineData("2027-01-15 08:00 CET")]
    [InlineData("2027-02-30T08:00Z")]
    [InlineData("2027-01-15T08:00+25")]
    [InlineData("2027-01-15T08:00.5Z")]
    [InlineData("1800000000000")]
    public void Date_MalformedOrInANamedZone_IsRejected(string text) => TimeText.Parse(text).ShouldBeNull();

    [Theory]
    [InlineData("2027-01-15T08:00:00", true, false)]
    [InlineData("2027-01-15T08:00:00.5-05:30", true, true)]
    [InlineData("2027-01-15T08:00Z", false, true)]
    [InlineData("2027-01-15 08:00:00", false, false)]
    [InlineData("2027-01-15T08:00:00,5Z", false, true)]
    [InlineData("2027-01-15T08:00:00+0100", false, true)]
    [InlineData("2027-01-15T08:00:00 UTC", false, true)]
    [InlineData("2027-01-15", false, false)]
    public void Date_InEachForm_TellsWhetherItIsStandardAndHasAZone(string text, bool isStandard, bool hasZone)
    {
        TimeText time = TimeText.Parse(text).ShouldNotBeNull();

        (time.IsStandard, time.HasZone).ShouldBe((isStandard, hasZone));
    }
}
