namespace Walrus.Protocol;

/// <summary>Names the side effects of a change to a user. The CLI and the HTTP API report the same.</summary>
internal static class UserWarnings
{
    /// <summary>Returns a warning, or null. <paramref name="before"/> is null for a new user.</summary>
    public static string? OfChange(UserDocument? before, UserDocument after)
    {
        bool isNewlyLimited = after.LoginBy == "token" && before?.LoginBy != "token";
        if (!after.RejectsTokens || !isNewlyLimited)
        {
            return null;
        }

        return $"user {after.Name} has a password, so tokens with its name are rejected: "
            + "use another name for them, or start every node with --token-allow password-users";
    }
}
