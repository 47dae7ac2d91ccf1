namespace Walrus.Protocol;

/// <summary>One SASL message from a client. Only the first message of a login has a mechanism.</summary>
internal sealed record LoginRequest(string? Mechanism, ReadOnlyMemory<byte> Message);
