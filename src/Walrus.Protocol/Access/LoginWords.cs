namespace Walrus.Protocol;

/// <summary>Keywords of the AUTH exchange.</summary>
public static class LoginWords
{
    /// <summary>Replaces the mechanism in follow-up AUTH requests, and starts a response that carries a challenge.</summary>
    public const string Continue = "CONTINUE";
}
