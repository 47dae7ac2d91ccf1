namespace Walrus.Benchmarks.Kafka.Comparison.Clients;

/// <summary>The line that asks a client process to run a workload. WorkloadClient.java parses it too.</summary>
internal sealed record LoadRequest(string Servers, string Topic, int Partitions, int Rate, int Bytes, ConsumerMode Consumer)
{
    public required TimeSpan RampUp { get; init; }

    public required TimeSpan Time { get; init; }

    public required TimeSpan Timeout { get; init; }

    public static LoadRequest Parse(string line)
    {
        string[] words = line.Split(' ');
        return new(words[0], words[1], int.Parse(words[2]), int.Parse(words[3]), int.Parse(words[4]), Enum.Parse<ConsumerMode>(words[5]))
        {
            RampUp = TimeSpan.FromSeconds(int.Parse(words[6])),
            Time = TimeSpan.FromSeconds(int.Parse(words[7])),
            Timeout = TimeSpan.FromSeconds(int.Parse(words[8])),
        };
    }

    public override string ToString() =>
        $"{Servers} {Topic} {Partitions} {Rate} {Bytes} {Consumer} {RampUp.TotalSeconds} {Time.TotalSeconds} {Timeout.TotalSeconds}";
}

internal enum ConsumerMode
{
    /// <summary>There is no consumer.</summary>
    None,

    /// <summary>The consumer reads while the producer writes.</summary>
    Live,

    /// <summary>The consumer starts when the producer has finished.</summary>
    Backlog,
}
