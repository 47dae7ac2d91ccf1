namespace Walrus.Client;

/// <summary>The connection's login has expired. Requests in flight were not executed and are resent after a new login.</summary>
internal sealed class LoginExpiredException() : Exception("the login has expired");
