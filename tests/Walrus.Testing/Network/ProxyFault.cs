namespace Walrus.Testing;

/// <summary>What a <see cref="FaultyProxy"/> does with the bytes of one direction.</summary>
public enum ProxyFault
{
    /// <summary>Forwards them.</summary>
    None = 0,

    /// <summary>Holds them until the fault ends.</summary>
    Hold,

    /// <summary>Discards them.</summary>
    Drop,
}
