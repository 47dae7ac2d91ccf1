namespace Walrus.Protocol;

/// <summary>The commands of the protocol.</summary>
public enum RequestKind
{
    /// <summary>The frame is not a valid command. <see cref="Request.Error"/> has the reason.</summary>
    Invalid,

    /// <summary><c>REGISTER topic [partitions]</c></summary>
    Register,

    /// <summary><c>PUT topic payload</c></summary>
    Put,

    /// <summary><c>GET topic</c></summary>
    Get,

    /// <summary><c>FETCH topic segment index [partition [id]]</c>; the last two are extensions.</summary>
    Fetch,

    /// <summary><c>STATE topic</c></summary>
    State,

    /// <summary><c>METRICS</c></summary>
    Metrics,

    /// <summary><c>TOPICS</c>, an extension.</summary>
    Topics,

    /// <summary><c>CLUSTER</c>, an extension.</summary>
    Cluster,

    /// <summary><c>DESCRIBE topic</c>, an extension.</summary>
    Describe,

    /// <summary><c>DELETE topic</c>, an extension.</summary>
    Delete,

    /// <summary><c>TRIM topic segment [partition]</c>, an extension.</summary>
    Trim,

    /// <summary><c>CONFIGURE topic json</c>, an extension.</summary>
    Configure,

    /// <summary><c>DEFAULTS</c>, an extension: returns the default topic settings.</summary>
    Defaults,

    /// <summary><c>DEFAULTS json</c>, an extension: changes the default topic settings.</summary>
    SetDefaults,

    /// <summary><c>REMOVE node [force]</c>, an extension.</summary>
    Remove,

    /// <summary><c>DRAIN node</c>, an extension.</summary>
    Drain,

    /// <summary><c>UNDRAIN node</c>, an extension.</summary>
    Undrain,

    /// <summary><c>PRODUCER</c>, an extension: allocates a unique producer id.</summary>
    Producer,

    /// <summary>
    /// <c>PRODUCE topic partition producer epoch sequence lengths payload</c>, an extension: a batch that may be sent again.
    /// </summary>
    Produce,

    /// <summary><c>TAKE topic group [max [wait]]</c>, an extension.</summary>
    Take,

    /// <summary><c>RECEIVE topic group visibility [max [wait]]</c>, an extension.</summary>
    Receive,

    /// <summary><c>ACK topic group receipt...</c>, an extension.</summary>
    Ack,

    /// <summary><c>RELEASE topic group receipt...</c>, an extension.</summary>
    Release,

    /// <summary><c>EXTEND topic group visibility receipt...</c>, an extension.</summary>
    Extend,

    /// <summary><c>SEEK topic group place [partition]</c>, an extension.</summary>
    Seek,

    /// <summary><c>GROUP topic group</c>, an extension.</summary>
    Group,

    /// <summary><c>GROUPS topic</c>, an extension.</summary>
    Groups,

    /// <summary><c>FORGET topic group</c>, an extension.</summary>
    Forget,

    /// <summary><c>LEVEL level</c>, an extension: allows the formats of newer builds.</summary>
    Level,

    /// <summary><c>APPEND topic partition batch</c>, an extension: entries with keys, headers and times, as a record batch.</summary>
    Append,

    /// <summary><c>READ topic partition segment index bytes [id]</c>, an extension: returns record batches.</summary>
    Read,

    /// <summary><c>AUTH mechanism [message]</c>, an extension: authenticates the client.</summary>
    Auth,

    /// <summary><c>ACCESS</c>, an extension: users and grants.</summary>
    Access,

    /// <summary><c>ACCESS json</c>, an extension: changes users and grants.</summary>
    SetAccess,

    /// <summary><c>SAVE [share]</c>, an extension: returns metadata or consumer offsets for a backup.</summary>
    Save,

    /// <summary><c>RESTORE json</c>, an extension: restores a topic definition or consumer offsets.</summary>
    Restore,
}
