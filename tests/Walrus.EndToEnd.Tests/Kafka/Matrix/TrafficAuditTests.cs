namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

public sealed class TrafficAuditTests
{
    /// <summary>The digits are the stored numbers, the acknowledged offsets, and the delivered offsets. A dash is a failed send.</summary>
    [Theory]
    [InlineData("012", "012", "012", "")]
    [InlineData("02", "0-1", "01", "FailedSend")]
    [InlineData("0112", "023", "0123", "Duplicate")]
    [InlineData("021", "021", "012", "Reordering")]
    [InlineData("012", "012", "01012", "Redelivery")]
    [InlineData("02", "001", "01", "not stored")]
    [InlineData("012", "011", "012", "acknowledged at offset 1")]
    [InlineData("012", "012", "02", "skipped")]
    [InlineData("012", "012", "01", "stopped")]
    [InlineData("01", "01", "012", "instead of")]
    public void Check_OfAHistory_FindsItsOnlyDeparture(string numbers, string acknowledged, string offsets, string expected)
    {
        ClientRecord[] stored = [.. Enumerable.Range(0, numbers.Length).Select(RecordAt)];
        SendResult[] results =
            [.. acknowledged.Select(static (offset, number) => new SendResult(0, number, offset - '0', offset == '-' ? "timeout" : null))];

        TrafficFinding[] findings = [.. TrafficAudit.Check(stored, results, [.. offsets.Select(offset => RecordAt(offset - '0'))])];

        findings.Length.ShouldBe(expected.Length == 0 ? 0 : 1);
        string.Concat(findings.Select(static finding => finding.Anomaly?.ToString() ?? finding.Text)).ShouldContain(expected);

        ClientRecord RecordAt(int offset) => new(0, offset, 0, ClientRecord.Null, $"{numbers.ElementAtOrDefault(offset)}", "");
    }
}
