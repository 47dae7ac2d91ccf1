using Walrus.Protocol;

namespace Walrus.Broker.Security;

/// <summary>Why a token did not log a client in.</summary>
/// <param name="Reason">What was received, and what is required.</param>
/// <param name="IsTransient">True if the token could not be checked. The client must retry, and must not get a fatal error.</param>
internal sealed record LoginFailure(string Reason, bool IsTransient = false)
{
    public string Message => $"{(IsTransient ? "unavailable" : AccessErrors.InvalidToken)}: {Reason}";
}
