namespace Walrus.Primitives.Tests;

/// <summary>Topics and cursors share one rule, and values have the narrower one of plain names, so each case is asked of all.</summary>
public sealed class NameTests
{
    public static TheoryData<string> Plain =>
        new("a", "A-Z_0.9", "...", ".a", "__walrus_cursors", "-", new string('n', NameRules.CharsMax));

    public static TheoryData<string> OtherWords =>
        new(".", "..", "a/b", "a\\b", "größe", "тема", "user:42", "a*", "😀", new string('ß', NameRules.CharsMax / 2));

    public static TheoryData<string> Bad => new(
        "",
        "a b",
        "a\0",
        "\n",
        "a\u00a0b",
        "a\u2003",
        "\u0085",
        new string('n', NameRules.CharsMax + 1),
        new string('ß', (NameRules.CharsMax / 2) + 1));

    [Theory]
    [MemberData(nameof(OtherWords))]
    public void Name_OtherWord_IsOneOfATopicAndACursorThatIsNotPlain(string name)
    {
        TopicName.TryParse(name, out TopicName topic).ShouldBeTrue();
        (topic.Value, topic.IsPlain).ShouldBe((name, false));
        CursorName.TryParse(name, out CursorName cursor).ShouldBeTrue();
        (cursor.Value, cursor.IsPlain).ShouldBe((name, false));
        ValueName.TryParse(name, out _).ShouldBeFalse();
        Should.Throw<ArgumentException>(() => new ValueName(name)).Message.ShouldMention("value name");
    }

    [Theory]
    [MemberData(nameof(Plain))]
    public void Name_Plain_IsTaken(string name)
    {
        TopicName.TryParse(name, out TopicName topic).ShouldBeTrue();
        (topic.Value, topic.ToString(), topic).ShouldBe((name, name, new TopicName(name)));
        topic.IsPlain.ShouldBeTrue();
        CursorName.TryParse(name, out CursorName cursor).ShouldBeTrue();
        (cursor.Value, cursor.ToString(), cursor).ShouldBe((name, name, new CursorName(name)));
        ValueName.TryParse(name, out ValueName value).ShouldBeTrue();
        (value.Value, value.ToString(), value).ShouldBe((name, name, new ValueName(name)));
    }

    [Theory]
    [MemberData(nameof(Bad))]
    public void Name_AgainstTheRule_IsRefused(string name)
    {
        TopicName.TryParse(name, out TopicName topic).ShouldBeFalse();
        topic.ShouldBe(default);
        CursorName.TryParse(name, out CursorName cursor).ShouldBeFalse();
        cursor.ShouldBe(default);
        ValueName.TryParse(name, out ValueName value).ShouldBeFalse();
        value.ShouldBe(default);
        Should.Throw<ArgumentException>(() => new TopicName(name)).Message.ShouldMention("topic name");
        Should.Throw<ArgumentException>(() => new CursorName(name)).Message.ShouldMention("cursor name");
        Should.Throw<ArgumentException>(() => new ValueName(name)).Message.ShouldMention("value name");
    }

    [Fact]
    public void Name_WithHalfACharacter_IsRefused()
    {
        TopicName.TryParse("a\ud83d", out _).ShouldBeFalse();
        CursorName.TryParse("a\ud83d", out _).ShouldBeFalse();
    }

    [Fact]
    public void Name_Null_IsRefused()
    {
        TopicName.TryParse(null, out _).ShouldBeFalse();
        CursorName.TryParse(null, out _).ShouldBeFalse();
        ValueName.TryParse(null, out _).ShouldBeFalse();
    }

    [Fact]
    public void Name_Default_HasAnEmptyValue()
    {
        default(TopicName).Value.ShouldBe("");
        default(CursorName).Value.ShouldBe("");
        default(ValueName).Value.ShouldBe("");
    }

    [Fact]
    public void TopicName_Case_Matters() => new TopicName("Orders").ShouldNotBe(new TopicName("orders"));

    [Theory]
    [InlineData("__walrus_cursors", true)]
    [InlineData("__", true)]
    [InlineData("_a", false)]
    [InlineData("a__", false)]
    public void TopicName_TwoUnderscoresInFront_IsInternal(string name, bool isInternal) =>
        new TopicName(name).IsInternal.ShouldBe(isInternal);

    [Theory]
    [InlineData("__walrus_cursors", true)]
    [InlineData("__walrus", false)]
    [InlineData("__consumer_offsets", false)]
    public void TopicName_OfThePlatform_IsReserved(string name, bool isReserved) => new TopicName(name).IsReserved.ShouldBe(isReserved);

    [Fact]
    public void CursorName_Shared_IsTheOneThatGetMoves() => CursorName.Shared.Value.ShouldBe("shared");
}
