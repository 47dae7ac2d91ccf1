using System.Globalization;

namespace Walrus;

/// <summary>The ID of an idempotent producer (KIP-98). The cluster assigns IDs from 1 and never reuses them.</summary>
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

    /// <summary>Compares ids numerically.</summary>
    public int CompareTo(ProducerId other) => Value.CompareTo(other.Value);

    /// <summary>Returns the value in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>
/// The epoch of a <see cref="ProducerId"/>, from 0 to 32767. A producer whose epoch is lower than the current epoch is fenced (KIP-98,
/// KIP-360).
/// </summary>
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

    /// <summary>Compares epochs numerically.</summary>
    public int CompareTo(ProducerEpoch other) => Value.CompareTo(other.Value);

    /// <summary>Returns the value in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>The batch fields that let a broker deduplicate retries (KIP-98).</summary>
/// <param name="Id">The producer id.</param>
/// <param name="Epoch">The producer epoch.</param>
/// <param name="First">The base sequence number.</param>
public readonly record struct ProducerStamp(ProducerId Id, ProducerEpoch Epoch, SequenceNumber First);
