namespace Walrus.Cluster.Metadata;

/// <summary>
/// A proposed metadata change. Commands carry the state that they expect, so that retries are recognized and conflicting proposals are
/// rejected.
/// </summary>
public closed record MetadataCommand;

/// <summary>The first byte of an encoded command. Values are never reused.</summary>
internal enum CommandKind : byte
{
    BootstrapCluster = 1,
    SetClusterConfiguration = 2,
    RegisterNode = 3,
    ActivateNode = 4,
    DrainNode = 5,
    RemoveNode = 6,
    ReserveProducers = 7,
    RaiseLevel = 8,
    ChangeAccess = 9,
    CreateSecret = 10,
    ConfirmSecret = 11,
    SetListeners = 12,
    ChangeSchemas = 13,
    BindTier = 14,
    RotateSecret = 15,
    CreateTopic = 16,
    DeleteTopic = 17,
    ConfigureTopic = 18,
    AddPartitions = 19,
    SetRack = 20,
    ConfigureQueue = 21,
    ReassignPartitions = 22,
    BeginSeal = 32,
    CompleteSeal = 33,
    SetReplicas = 34,
    TrimSegments = 35,
    MarkSequenced = 36,
    AdvanceStarts = 37,
    ContinueSegment = 38,
    BeginCompaction = 39,
    AbortCompaction = 40,
    CompleteCompaction = 41,
    StartTombstoneRetention = 42,
    RequestCompaction = 43,
    StoreSegment = 44,
    DropReplicas = 45,
    AttachSegments = 46,
}
