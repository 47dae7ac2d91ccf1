namespace Walrus.Protocol;

/// <summary>Keywords of the AUTH exchange.</summary>
internal static class LoginWords
{
    /// <summary>
    /// The keyword for the later steps of a SASL exchange. The broker sends a challenge as <c>OK CONTINUE base64</c>, and the client
    /// replies with <c>AUTH CONTINUE base64</c>.
    /// </summary>
    public const string Continue = "CONTINUE";
}
