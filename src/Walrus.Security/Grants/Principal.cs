namespace Walrus.Security;

/// <summary>Everything about a client that a grant can name.</summary>
/// <param name="User">The user name.</param>
/// <param name="Subject">The subject of the client certificate, if any.</param>
/// <param name="Host">The client's IP address.</param>
/// <param name="Groups">The groups of the client's token, if any.</param>
public readonly record struct Principal(string User, string? Subject, string Host, IReadOnlySet<string>? Groups = null);
