using System.Text.Json;

namespace Walrus.EndToEnd.Tests.Workers;

internal enum CallStep
{
    Began,
    Succeeded,
    Failed,
}

/// <summary>One step of a handler. <paramref name="Time"/> is on the monotonic clock that all processes of a machine share.</summary>
internal sealed record HandlerCall(long Time, int Process, CallStep Step, string Topic, ShopEvent Value)
{
    public static HandlerCall Parse(string line) => JsonSerializer.Deserialize<HandlerCall>(line)!;

    public string ToLine() => JsonSerializer.Serialize(this);
}
