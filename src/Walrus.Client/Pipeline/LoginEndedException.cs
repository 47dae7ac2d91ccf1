namespace Walrus.Client;

/// <summary>The token that a connection was opened with has ended: what was asked since then was not done, and goes out again with a new one.</summary>
internal sealed class LoginEndedException() : Exception("the login has expired");
