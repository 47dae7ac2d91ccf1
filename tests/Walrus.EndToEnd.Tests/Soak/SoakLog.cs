using System.Collections.Concurrent;
using System.Diagnostics;

namespace Walrus.EndToEnd.Tests.Soak;

internal sealed record FaultSpan(Fault Fault, int Node, TimeSpan Start, TimeSpan End);

internal sealed record Sample(string Plot, string Series, TimeSpan At, double Value);

/// <summary>The events and measurements of one run, and the folder of its results. Thread-safe.</summary>
internal sealed class SoakLog
{
    private readonly Lock _gate = new();
    private readonly long _start = Stopwatch.GetTimestamp();

    public SoakLog(string folder)
    {
        Folder = Directory.CreateDirectory(folder).FullName;
        File.WriteAllText(EventsFile, "");
    }

    public string Folder { get; }

    public string EventsFile => Path.Combine(Folder, "events.log");

    public TimeSpan Now => Stopwatch.GetElapsedTime(_start);

    public ConcurrentQueue<FaultSpan> Faults { get; } = [];

    public ConcurrentQueue<Sample> Samples { get; } = [];

    public void Plot(string plot, string series, double value) => Samples.Enqueue(new(plot, series, Now, value));

    public void Note(string text)
    {
        lock (_gate)
        {
            File.AppendAllText(EventsFile, $"{TimeProvider.System.GetUtcNow():HH:mm:ss} {Now.TotalMinutes,5:F1} min  {text}\n");
        }
    }

    public Task SaveAsync(string name, string text) => File.WriteAllTextAsync(Path.Combine(Folder, $"{name}.log"), text);
}
