namespace Walrus.Benchmarks.Kafka.Comparison.Faults;

/// <summary>The command line of <see cref="LibrdkafkaFaultClient"/> and of <c>FaultClient.java</c>.</summary>
internal sealed record FaultLoad(
    string Servers, string Input, string Output, string ReaderGroup, string CopierGroup, string TransactionalId, string HistoryFile)
{
    public static FaultLoad Parse(string[] words) => new(words[0], words[1], words[2], words[3], words[4], words[5], words[6]);

    public string[] ToArguments() => [Servers, Input, Output, ReaderGroup, CopierGroup, TransactionalId, HistoryFile];
}
