using Walrus.Broker.Services;

namespace Walrus.Node.Tests.Letters;

public sealed class LetterReasonsTests
{
    [Theory]
    [InlineData("no customer 17", "no customer 404")]
    [InlineData("order 9f8b1c2e-0a4d-4c1b-8f3e-1a2b3c4d5e6f is gone", "order 00000000-0000-7000-8000-000000000001 is gone")]
    [InlineData("card cus_Nf8a9X of customer-7 failed at 12:00:01", "card cus_P1x of customer-812 failed at 13:59:00")]
    [InlineData("注文123が見つかりません", "注文4567が見つかりません")]
    [InlineData("HTTP 503 for order 1", "HTTP 503 for order 2")]
    [InlineData("timeout\r\n after 30 s", "timeout after 31 s")]
    public void Reasons_ThatDifferInNumbersAndIds_HaveOnePattern(string one, string other) =>
        LetterReasons.PatternOf(one).ShouldBe(LetterReasons.PatternOf(other));

    [Theory]
    [InlineData("HTTP 400", "HTTP 503")]
    [InlineData("HTTP/1.1 400", "HTTP/1.1 503")]
    [InlineData("the gateway responded with 400.", "the gateway responded with 503.")]
    [InlineData("Response status code does not indicate success: 400 ().", "Response status code does not indicate success: 503 ().")]
    [InlineData("System.Exception: 550 no", "System.Exception: 421 no")]
    [InlineData("failed (23505: no)", "failed (40P01: no)")]
    [InlineData("ORA-00001: failed", "ORA-00060: failed")]
    [InlineData("violates unique constraint \"IX_Address1\"", "violates unique constraint \"IX_Address2\"")]
    [InlineData("duplicate key \"IX_Users_1\"", "duplicate key \"IX_Users_2\"")]
    [InlineData("duplicate in users_email1_key", "duplicate in users_email2_key")]
    [InlineData("failed with 0x80070005", "failed with 0x80004005")]
    [InlineData("E11000 in the write", "E11001 in the write")]
    [InlineData("smtp 550", "smtp 421")]
    [InlineData("Error Number:2627,State:1", "Error Number:1205,State:1")]
    [InlineData("注文123が見つかりません", "在庫が3個不足しています")]
    public void Reasons_OfDifferentCauses_HaveTwoPatterns(string one, string other) =>
        LetterReasons.PatternOf(one).ShouldNotBe(LetterReasons.PatternOf(other));

    [Fact]
    public void Reasons_ThatDifferAfterALongText_HaveTwoPatterns() =>
        LetterReasons.PatternOf($"{new string('x', 480)} email").ShouldNotBe(LetterReasons.PatternOf($"{new string('x', 480)} number"));
}
