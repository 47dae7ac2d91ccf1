using Walrus.Client;

namespace Walrus.Durable;

/// <summary>The broker rejected entries, so they will never arrive. See <see cref="DurableProducer.ReadRejectedAsync"/>.</summary>
public sealed class EntriesRejectedException : WalrusException
{
    internal EntriesRejectedException(int count, string message)
        : base(message) => Count = count;

    /// <summary>The number of rejected entries.</summary>
    public int Count { get; }

    /// <inheritdoc/>
    public override bool IsTransient => false;
}
