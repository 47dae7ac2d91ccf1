using System.Globalization;

namespace Walrus;

/// <summary>An idempotent producer (KIP-98), from 1. Assigned by the cluster, never twice.</summary>
public readonly record struct ProducerId(long Value) : IComparable<ProducerId>
{
    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(ProducerId left, ProducerId right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(ProducerId left, ProducerId right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(ProducerId left, ProducerId right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(ProducerId left, ProducerId right) => left.Value >= right.Value;

    /// <summary>Earlier before later.</summary>
    public int CompareTo(ProducerId other) => Value.CompareTo(other.Value);

    /// <summary>The plain decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>The generation of a <see cref="ProducerId"/>, 0 to 32767: a lower one than the current is fenced (KIP-98, KIP-360).</summary>
public readonly record struct ProducerEpoch(short Value) : IComparable<ProducerEpoch>
{
    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(ProducerEpoch left, ProducerEpoch right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(ProducerEpoch left, ProducerEpoch right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(ProducerEpoch left, ProducerEpoch right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(ProducerEpoch left, ProducerEpoch right) => left.Value >= right.Value;

    /// <summary>Older before newer.</summary>
    public int CompareTo(ProducerEpoch other) => Value.CompareTo(other.Value);

    /// <summary>The plain decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>What a producer writes on a batch so that a retry is recognised (KIP-98).</summary>
/// <param name="Id">The producer.</param>
/// <param name="Epoch">In which epoch.</param>
/// <param name="First">Its number of the batch's first entry; the others follow.</param>
public readonly record struct ProducerStamp(ProducerId Id, ProducerEpoch Epoch, SequenceNumber First);
