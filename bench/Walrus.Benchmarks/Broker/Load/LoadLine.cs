using System.Globalization;
using System.Net;

namespace Walrus.Benchmarks.Broker.Load;

/// <summary>
/// What a load generator does, and its command line. Topics are called <c>NAME-0000</c> and so on; each connection goes through all of
/// them.
/// </summary>
internal sealed record LoadLine(IPEndPoint Address, LoadVerb Verb, string Name)
{
    public const string Command = "broker-load";

    public int Connections { get; init; } = 1;

    /// <summary>Requests on their way on each connection; with a <see cref="Rate"/>, as many as there have to be.</summary>
    public int Depth { get; init; } = 1;

    /// <summary>Bytes of an entry.</summary>
    public int Bytes { get; init; } = 100;

    public int Topics { get; init; } = 1;

    /// <summary>Whose entries <see cref="LoadVerb.Take"/> takes: each group gets all of them.</summary>
    public string Group { get; init; } = "all";

    /// <summary>
    /// Requests a second of all connections together, sent when they are due whatever the answers do; 0 sends the next when an answer has
    /// come.
    /// </summary>
    public double Rate { get; init; }

    /// <summary>How long it is measured, or until the first EMPTY.</summary>
    public TimeSpan Time { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>How long it runs before that.</summary>
    public TimeSpan WarmUp { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary>A request that each connection begins with, such as AUTH; empty for none.</summary>
    public string First { get; init; } = "";

    public static string TopicName(string name, int number) => string.Create(CultureInfo.InvariantCulture, $"{name}-{number:D4}");

    public static LoadLine Parse(string[] words) => new(IPEndPoint.Parse(words[1]), Enum.Parse<LoadVerb>(words[2]), words[3])
    {
        Connections = int.Parse(words[4], CultureInfo.InvariantCulture),
        Depth = int.Parse(words[5], CultureInfo.InvariantCulture),
        Bytes = int.Parse(words[6], CultureInfo.InvariantCulture),
        Topics = int.Parse(words[7], CultureInfo.InvariantCulture),
        Rate = double.Parse(words[8], CultureInfo.InvariantCulture),
        Time = TimeSpan.FromSeconds(double.Parse(words[9], CultureInfo.InvariantCulture)),
        WarmUp = TimeSpan.FromSeconds(double.Parse(words[10], CultureInfo.InvariantCulture)),
        Group = words[11],
        First = words[12],
    };

    public string[] Words() =>
    [
        Command, Address.ToString(), Verb.ToString(), Name, Text(Connections), Text(Depth), Text(Bytes), Text(Topics), Text(Rate),
        Text(Time.TotalSeconds), Text(WarmUp.TotalSeconds), Group, First,
    ];

    private static string Text(double number) => number.ToString("R", CultureInfo.InvariantCulture);
}
