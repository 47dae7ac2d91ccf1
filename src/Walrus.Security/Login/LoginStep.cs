namespace Walrus.Security;

/// <summary>The state of a SASL exchange.</summary>
public enum LoginState
{
    /// <summary>The exchange needs another client message.</summary>
    GoesOn = 0,

    /// <summary>The client is authenticated.</summary>
    Done = 1,

    /// <summary>Authentication failed, and the exchange is over.</summary>
    Failed = 2,
}

/// <summary>The result of one SASL step.</summary>
/// <param name="State">The new state of the exchange.</param>
/// <param name="Token">The bytes to send to the client, possibly empty.</param>
/// <param name="User">The authenticated user, once the exchange is complete.</param>
public readonly record struct LoginStep(LoginState State, byte[] Token, string? User = null)
{
    /// <summary>A failed step. It does not reveal whether the user name, the password or the message was wrong.</summary>
    public static LoginStep Failed { get; } = new(LoginState.Failed, []);
}

/// <summary>The server side of a SASL exchange.</summary>
public interface ILoginExchange
{
    /// <summary>Processes the client's next message.</summary>
    LoginStep Next(ReadOnlySpan<byte> message);
}

/// <summary>Returns a user's stored credential for a SCRAM mechanism, or null.</summary>
public delegate ScramCredential? CredentialLookup(string user, ScramMechanism mechanism);
