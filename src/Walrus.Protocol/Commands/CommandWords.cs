namespace Walrus.Protocol;

/// <summary>The command keywords. They are upper case and case-sensitive.</summary>
internal static class CommandWords
{
    public static ReadOnlySpan<byte> Register => "REGISTER"u8;

    public static ReadOnlySpan<byte> Put => "PUT"u8;

    public static ReadOnlySpan<byte> Get => "GET"u8;

    public static ReadOnlySpan<byte> Fetch => "FETCH"u8;

    public static ReadOnlySpan<byte> State => "STATE"u8;

    public static ReadOnlySpan<byte> Metrics => "METRICS"u8;

    public static ReadOnlySpan<byte> Topics => "TOPICS"u8;

    public static ReadOnlySpan<byte> Cluster => "CLUSTER"u8;

    public static ReadOnlySpan<byte> Describe => "DESCRIBE"u8;

    public static ReadOnlySpan<byte> Delete => "DELETE"u8;

    public static ReadOnlySpan<byte> Trim => "TRIM"u8;

    public static ReadOnlySpan<byte> Configure => "CONFIGURE"u8;

    public static ReadOnlySpan<byte> Defaults => "DEFAULTS"u8;

    public static ReadOnlySpan<byte> Remove => "REMOVE"u8;

    public static ReadOnlySpan<byte> Drain => "DRAIN"u8;

    public static ReadOnlySpan<byte> Undrain => "UNDRAIN"u8;

    public static ReadOnlySpan<byte> Level => "LEVEL"u8;

    public static ReadOnlySpan<byte> Auth => "AUTH"u8;

    public static ReadOnlySpan<byte> Access => "ACCESS"u8;

    public static ReadOnlySpan<byte> Save => "SAVE"u8;

    public static ReadOnlySpan<byte> Restore => "RESTORE"u8;

    public static ReadOnlySpan<byte> Producer => "PRODUCER"u8;

    public static ReadOnlySpan<byte> Produce => "PRODUCE"u8;

    public static ReadOnlySpan<byte> Append => "APPEND"u8;

    public static ReadOnlySpan<byte> Read => "READ"u8;

    /// <summary>The partition argument that lets the broker choose the partition.</summary>
    public static ReadOnlySpan<byte> Any => "-"u8;

    /// <summary>The optional argument of REMOVE that removes a node without draining it first.</summary>
    public static ReadOnlySpan<byte> Force => "force"u8;

    /// <summary>Returns the command for a keyword, or <see cref="RequestKind.Invalid"/>.</summary>
    public static RequestKind Find(ReadOnlySpan<byte> word) =>
        word.SequenceEqual(Put) ? RequestKind.Put
        : word.SequenceEqual(Get) ? RequestKind.Get
        : word.SequenceEqual(Fetch) ? RequestKind.Fetch
        : word.SequenceEqual(Produce) ? RequestKind.Produce
        : word.SequenceEqual(Append) ? RequestKind.Append
        : word.SequenceEqual("APPEND-AT"u8) ? RequestKind.AppendAt
        : word.SequenceEqual(Read) ? RequestKind.Read
        : word.SequenceEqual(Register) ? RequestKind.Register
        : word.SequenceEqual(State) ? RequestKind.State
        : word.SequenceEqual(Metrics) ? RequestKind.Metrics
        : word.SequenceEqual(Topics) ? RequestKind.Topics
        : FindOperators(word);

    /// <summary>Looks up the less frequent commands.</summary>
    private static RequestKind FindOperators(ReadOnlySpan<byte> word) =>
        word.SequenceEqual(Cluster) ? RequestKind.Cluster
        : word.SequenceEqual(Describe) ? RequestKind.Describe
        : word.SequenceEqual(Delete) ? RequestKind.Delete
        : word.SequenceEqual(Trim) ? RequestKind.Trim
        : word.SequenceEqual(Configure) ? RequestKind.Configure
        : word.SequenceEqual(Defaults) ? RequestKind.Defaults
        : word.SequenceEqual(Remove) ? RequestKind.Remove
        : word.SequenceEqual(Drain) ? RequestKind.Drain
        : word.SequenceEqual(Undrain) ? RequestKind.Undrain
        : word.SequenceEqual(Producer) ? RequestKind.Producer
        : word.SequenceEqual(Level) ? RequestKind.Level
        : word.SequenceEqual(Auth) ? RequestKind.Auth
        : word.SequenceEqual(Access) ? RequestKind.Access
        : word.SequenceEqual(Save) ? RequestKind.Save
        : word.SequenceEqual(Restore) ? RequestKind.Restore
        : GroupKinds.Find(word) is not RequestKind.Invalid and var group ? group
        : AdminCommands.Find(word);
}
