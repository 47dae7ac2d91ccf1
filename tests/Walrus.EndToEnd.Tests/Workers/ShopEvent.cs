using System.Text.Json.Serialization;

namespace Walrus.EndToEnd.Tests.Workers;

/// <summary>What the handler does with an event.</summary>
internal enum Behaviour
{
    Quick,
    Slow,
    Blocks,

    /// <summary>Blocks its thread for longer than a lock lasts.</summary>
    BlocksBeyondItsLock,
    HangsOnce,
    ThrowsOnce,
    Hangs,
    Throws,
    Crashes,
}

[JsonDerivedType(typeof(Placed), "placed")]
[JsonDerivedType(typeof(Paid), "paid")]
[JsonDerivedType(typeof(Audited), "audited")]
internal abstract record ShopEvent(int Id, string Key, Behaviour Behaviour);

internal sealed record Placed(int Id, string Key, Behaviour Behaviour, string Item) : ShopEvent(Id, Key, Behaviour);

internal sealed record Paid(int Id, string Key, Behaviour Behaviour, decimal Amount) : ShopEvent(Id, Key, Behaviour);

/// <summary>The group <c>billing</c> has no handler for this type.</summary>
internal sealed record Audited(int Id, string Key, Behaviour Behaviour) : ShopEvent(Id, Key, Behaviour);
