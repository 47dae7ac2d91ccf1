namespace Walrus.Protocol;

/// <summary>Maps request kinds to their keywords.</summary>
internal static class RequestKinds
{
    /// <summary>Returns the command's keyword, which is the first token of the request.</summary>
    public static string WordOf(RequestKind kind) => kind switch
    {
        RequestKind.Register => "REGISTER",
        RequestKind.Put => "PUT",
        RequestKind.Get => "GET",
        RequestKind.Fetch => "FETCH",
        RequestKind.State => "STATE",
        RequestKind.Metrics => "METRICS",
        RequestKind.Topics => "TOPICS",
        RequestKind.Cluster => "CLUSTER",
        RequestKind.Describe => "DESCRIBE",
        RequestKind.Delete => "DELETE",
        RequestKind.Trim => "TRIM",
        RequestKind.Configure => "CONFIGURE",
        RequestKind.Defaults or RequestKind.SetDefaults => "DEFAULTS",
        RequestKind.Remove => "REMOVE",
        RequestKind.Drain => "DRAIN",
        RequestKind.Undrain => "UNDRAIN",
        RequestKind.Level => "LEVEL",
        RequestKind.Auth => "AUTH",
        RequestKind.Access or RequestKind.SetAccess => "ACCESS",
        RequestKind.Save => "SAVE",
        RequestKind.Restore => "RESTORE",
        RequestKind.Producer => "PRODUCER",
        RequestKind.Produce => "PRODUCE",
        RequestKind.Append => "APPEND",
        RequestKind.AppendAt => "APPEND-AT",
        RequestKind.Read => "READ",
        _ => GroupKinds.WordOf(kind) ?? AdminCommands.WordOf(kind)
            ?? throw new ArgumentOutOfRangeException(nameof(kind), kind, "This request kind has no command name in the native protocol."),
    };
}
