using FsCheck.Fluent;
using Walrus.Cli.Settings;
using Walrus.Protocol;

namespace Walrus.Cli.Tests.Settings;

/// <summary>Settings as they are typed.</summary>
public sealed class SettingsParserTests
{
    [Fact]
    public void Parse_EverySetting_IsUnderstood()
    {
        Parse(
            "replication_factor=3", "acks=quorum", "segment-entries=10", "segment_bytes=1gib", "retention_age=90m", "retention_bytes=4096")
            .ShouldBe(new SettingsPatch
            {
                ReplicationFactor = new(3),
                Acks = new(AckMode.Quorum),
                SegmentEntries = new(10),
                SegmentBytes = new(1L << 30),
                RetentionAge = new(TimeSpan.FromMinutes(90)),
                RetentionBytes = new(4096),
            });
        Parse("retention_age=none", "retention_bytes=none")
            .ShouldBe(new SettingsPatch { RetentionAge = new(TimeSpan.Zero), RetentionBytes = new(0) });
        foreach (var name in SettingNames.All)
        {
            Parse(name + "=default").IsEmpty.ShouldBeFalse();
        }

        Parse("acks=default").Acks.Value.ShouldBeNull();
    }

    [Theory]
    [InlineData("", "at least one setting")]
    [InlineData("acks", "'acks'", "valid setting")]
    [InlineData("color=red", "'color=red'", "valid setting")]
    [InlineData("=", "'='", "valid setting")]
    [InlineData("acks=", "acks: ''", "'none'", "'leader'", "'quorum'", "'default'")]
    [InlineData("acks=all", "acks: 'all'", "'quorum'")]
    [InlineData("acks=none acks=leader", "acks", "twice")]
    [InlineData("replication_factor=0", "replication_factor", "1 to 7")]
    [InlineData("replication_factor=8", "replication_factor", "1 to 7")]
    [InlineData("replication_factor=-1", "replication_factor: '-1'", "whole number")]
    [InlineData("replication_factor=99999999999", "replication_factor: '99999999999'", "whole number")]
    [InlineData("segment_entries=1k", "segment_entries: '1k'", "whole number")]
    [InlineData("segment_entries=0", "segment_entries", "from 1")]
    [InlineData("segment_bytes=1XB", "segment_bytes: '1XB'", "size")]
    [InlineData("segment_bytes=none", "segment_bytes: 'none'", "size")]
    [InlineData("segment_bytes=9223372036854775807KiB", "segment_bytes: '9223372036854775807KiB'", "size")]
    [InlineData("segment_bytes=1048577TiB", "segment_bytes", "from 1")]
    [InlineData("retention_age=7", "retention_age: '7'", "time")]
    [InlineData("retention_age=1,5h", "retention_age: '1,5h'", "time")]
    [InlineData("retention_age=36526d", "retention_age: '36526d'", "time")]
    [InlineData("retention_bytes=-1", "retention_bytes: '-1'", "size")]
    public void Parse_Mistake_SaysWhatToDo(string words, params string[] terms)
    {
        SettingsParser.TryParse(words.Split(' ', StringSplitOptions.RemoveEmptyEntries), out var patch, out var error).ShouldBeFalse();
        patch.ShouldBeNull();
        error.ShouldMention(terms);
    }

    [Theory]
    [InlineData(0, "0ms")]
    [InlineData(1, "1ms")]
    [InlineData(1_500, "1500ms")]
    [InlineData(90_000, "90s")]
    [InlineData(3_600_000, "1h")]
    [InlineData(604_800_000, "7d")]
    public void Time_IsShownInTheLargestUnitThatFits(long milliseconds, string text) => UnitText.Time(milliseconds).ShouldBe(text);

    [Fact]
    public void WhatIsShown_CanBeTypedAgain() =>
        Prop.ForAll(Gen.Choose(0, int.MaxValue).ToArbitrary(), Gen.Choose(0, 30).ToArbitrary(), (number, shift) =>
        {
            var value = (long)number << shift;
            UnitText.TrySize(UnitText.Size(value), out var bytes).ShouldBeTrue();
            bytes.ShouldBe(value);
            UnitText.TryTime(UnitText.Time(value), out var milliseconds).ShouldBeTrue();
            milliseconds.ShouldBe(value);
        }).ShouldHold();

    private static SettingsPatch Parse(params string[] words)
    {
        SettingsParser.TryParse(words, out var patch, out var error).ShouldBeTrue(error);
        return patch!;
    }
}
