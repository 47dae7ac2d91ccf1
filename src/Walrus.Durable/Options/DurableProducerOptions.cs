using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client;
using Walrus.Storage;

namespace Walrus.Durable;

/// <summary>Options for <see cref="DurableProducer"/>.</summary>
public sealed record DurableProducerOptions
{
    /// <summary>The directory of the local log. Only one producer can open it at a time.</summary>
    public required string Directory { get; init; }

    /// <summary>The Walrus cluster, in the format of <see cref="WalrusClientOptions.Address"/>. Ignored when forwarding to Kafka.</summary>
    public string Address { get; init; } = default(ServerAddress).ToString();

    /// <summary>Injects disk faults in tests. Default: none.</summary>
    public DiskFaults? Faults { get; init; }

    /// <summary>The clock for timestamps, timeouts and backoff.</summary>
#pragma warning disable RS0030 // A library's default has to be the machine's clock; tests and simulations set their own.
    public TimeProvider Time { get; init; } = TimeProvider.System;
#pragma warning restore RS0030

    /// <summary>Receives forwarding errors and connection events.</summary>
    public ILoggerFactory Logging { get; init; } = NullLoggerFactory.Instance;

    /// <summary>Returns the directory. <see cref="Address"/> is omitted, because it can contain a password.</summary>
    public override string ToString() => $"{nameof(DurableProducerOptions)} {{ Directory = {Directory} }}";
}
