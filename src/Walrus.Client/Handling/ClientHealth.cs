using System.Collections.Concurrent;

namespace Walrus.Client;

/// <summary>What a health check knows about a client and its hosted queues. Thread-safe.</summary>
internal sealed class ClientHealth
{
    /// <summary>The running hosted queues.</summary>
    public ConcurrentDictionary<ConsumerHealth, bool> Consumers { get; } = [];

    /// <summary>True once METRICS was denied. It is not sent again, because the broker audits every denial.</summary>
    public bool IsMetricsDenied { get; set; }
}

/// <summary>The outcome of a hosted queue's latest poll, and the state of its handlers. Thread-safe.</summary>
internal sealed class ConsumerHealth(string topic, string group)
{
    private readonly TaskCompletionSource _polled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Exception? _failure;
    private volatile string? _handlerProblem;

    /// <summary>Completes when the first poll has succeeded or failed.</summary>
    public Task Polled => _polled.Task;

    /// <summary>Why the consumer receives nothing, or null.</summary>
    public string? Problem => (Polled.IsCompleted ? _failure?.Message : "its first request has no response yet") is { } reason
        ? $"The consumer of topic {topic} in group {group} cannot receive: {reason}"
        : null;

    /// <summary>Describes a handler that seems to hang, or is null.</summary>
    public string? HandlerProblem
    {
        get => _handlerProblem;
        set => _handlerProblem = value;
    }

    public void Report(Exception? failure)
    {
        _failure = failure;
        _polled.TrySetResult();
    }
}
