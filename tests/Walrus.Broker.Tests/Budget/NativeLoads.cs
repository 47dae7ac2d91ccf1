using System.Text;
using Walrus.Protocol;
using Walrus.Testing.Network;
using static Walrus.Broker.Tests.Budget.BudgetNode;

namespace Walrus.Broker.Tests.Budget;

/// <summary>The largest request of each native command, or the request with its largest response.</summary>
internal static class NativeLoads
{
    private const int Clients = 64;
    private const int ReaderClients = 48;

    private static readonly string Name = new('n', NameRules.CharsMax);
    private static readonly string Text = new('t', 60_000);
    private static readonly string Queue = $"'topic':'{Wide}','group':'{ShareGroup}'";
    private static readonly string Schema =
        $"'schema':{{'type':'JSON','text':'{Convert.ToBase64String(SchemaOf(0, 45_000))}','references':[]}}";
    private static readonly string Receipts = string.Join(' ', Enumerable.Repeat(new string('1', QueueLimits.ReceiptCharsMax), 1_000));
    private static readonly string Ends =
        string.Join(',', Enumerable.Range(0, PartitionNumber.PartitionsMax).Select(static at => $"'{at}':0"));

    private static readonly (RequestKind Kind, string Request)[] Commands =
    [
        (RequestKind.Invalid, new string('X', FrameLimits.BytesDefault)),
        (RequestKind.Register, $"REGISTER {Name} 1024"),
        (RequestKind.Put, $"PUT {Sink} {new string('x', Batches.ValueBytes)}"),
        (RequestKind.State, $"STATE {Wide}"),
        (RequestKind.Metrics, "METRICS"),
        (RequestKind.Topics, "TOPICS"),
        (RequestKind.Cluster, "CLUSTER"),
        (RequestKind.Describe, $"DESCRIBE {Wide}"),
        (RequestKind.Delete, $"DELETE {Name}"),
        (RequestKind.Trim, $"TRIM {Wide} 1 1023 0"),
        (RequestKind.Configure, $"CONFIGURE {Wide} {{'retention.ms':'999999999'}}"),
        (RequestKind.Defaults, "DEFAULTS"),
        (RequestKind.SetDefaults, "DEFAULTS {'retention_bytes':1,'dry_run':true}"),
        (RequestKind.Remove, "REMOVE 2"),
        (RequestKind.Drain, "DRAIN 2"),
        (RequestKind.Undrain, "UNDRAIN 1"),
        (RequestKind.Producer, "PRODUCER"),
        (RequestKind.Produce, $"PRODUCE {Sink} 0 7 0 0 {string.Join(',', Enumerable.Repeat(1_600, 10_000))} {new string('x', 16_000_000)}"),
        (RequestKind.Ack, $"ACK {Jobs} workers-0 {Receipts}"),
        (RequestKind.Release, $"RELEASE {Jobs} workers-0 {Receipts}"),
        (RequestKind.Extend, $"EXTEND {Jobs} workers-0 60000 {Receipts}"),
        (RequestKind.Reject, $"REJECT {Jobs} workers-0 {Receipts} reason={Text}"),
        (RequestKind.Seek, $"SEEK {Wide} idle-0 end"),
        (RequestKind.Group, $"GROUP {Wide} idle-0"),
        (RequestKind.Groups, $"GROUPS {Wide}"),
        (RequestKind.Forget, $"FORGET {Wide} {Name}"),
        (RequestKind.Level, "LEVEL 6"),
        (RequestKind.Auth, $"AUTH OAUTHBEARER {Convert.ToBase64String(new byte[700_000])}"),
        (RequestKind.Access, "ACCESS"),
        (RequestKind.SetAccess,
            $"ACCESS {{'drop_users':[{string.Join(',', Enumerable.Range(0, 1_000).Select(n => $"'{Name[9..]}{n}'"))}]}}"),
        (RequestKind.Save, "SAVE"),
        (RequestKind.Save, "SAVE 0"),
        (RequestKind.Restore, $"RESTORE {{'topic':{{'name':'{Name}','starts':[{AllPartitions}],'settings':{{}},'kept':''}}}}"),
        (RequestKind.CreateTopic, $"CREATE-TOPIC {{'topic':'{Name}','partitions':1024}}"),
        (RequestKind.CreatePartitions, $"CREATE-PARTITIONS {{'topic':'{Jobs}','partitions':1024}}"),
        (RequestKind.ListOffsets, $"LIST-OFFSETS {{'topic':'{Wide}','to':'end'}}"),
        (RequestKind.ListGroups, "LIST-GROUPS {}"),
        (RequestKind.DescribeGroup, $"DESCRIBE-GROUP {{'group':'{OffsetsGroup}'}}"),
        (RequestKind.ResetOffsets, $"RESET-OFFSETS {{'group':'{OffsetsGroup}','kind':'kafka','topic':'{Wide}','to':'end','dry_run':true}}"),
        (RequestKind.DeleteGroup, $"DELETE-GROUP {{'group':'{Text}'}}"),
        (RequestKind.DeleteOffsets, $"DELETE-OFFSETS {{'group':'{Name}','topic':'{Wide}'}}"),
        (RequestKind.Compact, $"COMPACT {{'topic':'{Wide}'}}"),
        (RequestKind.ListTransactions, "LIST-TRANSACTIONS {'all':true}"),
        (RequestKind.AbortTransaction, $"ABORT-TRANSACTION {{'transactional_id':'{Text}'}}"),
        (RequestKind.ListSubjects, "LIST-SUBJECTS {}"),
        (RequestKind.GetSchema, "GET-SCHEMA {'id':1}"),
        (RequestKind.ImportSchema, $"IMPORT-SCHEMA {{'subject':'imported','version':{{'version':1,'id':900000}},{Schema}}}"),
        (RequestKind.ImportSchemaSettings, $"IMPORT-SCHEMA-SETTINGS {{'settings':{{}},'subject':'{Text}'}}"),
        (RequestKind.BackupCut, "BACKUP-CUT {}"),
        (RequestKind.BackupOffsets, "BACKUP-OFFSETS {'partition':0,'end':0}"),
        (RequestKind.PauseCompaction, "PAUSE-COMPACTION {'duration_ms':1}"),
        (RequestKind.RotateSecret, "ROTATE-SECRET {}"),
        (RequestKind.DeleteRecords, $"DELETE-RECORDS {{'topic':'{Wide}','before':'end','dry_run':true}}"),
        (RequestKind.RegisterSchema, $"REGISTER-SCHEMA {{'subject':'registered',{Schema}}}"),
        (RequestKind.CheckSchema, $"CHECK-SCHEMA {{'subject':'subject-0',{Schema}}}"),
        (RequestKind.CompareSchemas, "COMPARE-SCHEMAS {'subject':'subject-0'}"),
        (RequestKind.SetCompatibility, $"SET-COMPATIBILITY {{'compatibility':'NONE','subject':'{Text}'}}"),
        (RequestKind.DeleteSubject, $"DELETE-SUBJECT {{'subject':'{Text}'}}"),
        (RequestKind.ListMirrors, "LIST-MIRRORS {'patterns':['*']}"),
        (RequestKind.SyncMirror,
            $"SYNC-MIRROR {{'topic':'{Name}','source':'s','starts':[{AllPartitions}],'configs':{{}},'caught_up_ms':0}}"),
        (RequestKind.MirrorTails, $"MIRROR-TAILS {{'topic':'{Wide}','id':1,'ends':{{{Ends}}}}}"),
        (RequestKind.MirrorOffsets, $"MIRROR-OFFSETS {{'topic':'{Wide}','id':1,'group':'{Name}','offsets':{{{Ends}}}}}"),
        (RequestKind.MirrorConfigs, $"MIRROR-CONFIGS {{'group':'{Name}','configs':{{'name':'{Text}'}}}}"),
        (RequestKind.PromoteMirror, $"PROMOTE-MIRROR {{'topic':'{Wide}','id':1,'end':0}}"),
        (RequestKind.PreviewRetention, $"PREVIEW-RETENTION {{'topic':'{Wide}','bytes':1}}"),
        (RequestKind.GroupConfigs, $"GROUP-CONFIGS {{'group':'{ShareGroup}'}}"),
        (RequestKind.ConfigureGroup, $"CONFIGURE-GROUP {{'group':'{Name}','configs':{{'name':'{Text}'}}}}"),
        (RequestKind.RetryDeadLetters, $"RETRY-DEAD-LETTERS {{{Queue}}}"),
        (RequestKind.ListDeadLetters, $"LIST-DEAD-LETTERS {{{Queue}}}"),
        (RequestKind.DiscardDeadLetters, $"DISCARD-DEAD-LETTERS {{{Queue},'filter':{{'key':'{Text}'}}}}"),
        (RequestKind.DescribeQueue, $"DESCRIBE-QUEUE {{{Queue}}}"),
        (RequestKind.UnblockRecord, $"UNBLOCK-RECORD {{{Queue},'partition':0,'offset':0}}"),
        (RequestKind.DeclareQueue, $"DECLARE-QUEUE {{{Queue},'configs':{{'walrus.share.backoff.ms':'5'}}}}"),
        (RequestKind.CreateQueue, $"CREATE-QUEUE {{'topic':'{Name}','group':'{Name}','partitions':1024}}"),
        (RequestKind.WhoAmI, "WHOAMI {}"),
        (RequestKind.NodeReport, "NODE-REPORT {'node':1,'full':true}"),
    ];

    public static IEnumerable<Load> All() => Commands
        .Select(static command => Load.Of($"native {command.Kind}", Wire.Native, Clients, () => Frame(command.Request)))
        .Concat(Enum.GetValues<BatchShape>().SelectMany(RecordLoads));

    private static IEnumerable<Load> RecordLoads(BatchShape shape)
    {
        string topic = Batches.TopicOf(shape);
        yield return Append(RequestKind.Append, $"APPEND {Sink} 0 ");
        yield return Append(RequestKind.AppendAt, $"APPEND-AT {Sink} 1 0 RESTORE 0 ");
        yield return Read(RequestKind.Get, _ => $"GET {topic}");
        yield return Read(RequestKind.Fetch, _ => $"FETCH {topic} 1 0");
        yield return Read(RequestKind.Read, _ => $"READ {topic} 0 0 0 1048576");
        yield return Read(RequestKind.Take, client => $"TAKE {topic} reader-{client % ReaderGroups} 1000 0 whole");
        yield return Read(RequestKind.Receive, client => $"RECEIVE {topic} reader-{client % ReaderGroups} 10 1000 0 whole");

        Load Append(RequestKind kind, string head) => Load.Of(
            $"native {kind} {shape}",
            Wire.Native,
            ReaderClients,
            () => RawConnection.Frame([.. Encoding.ASCII.GetBytes(head), .. Batches.Of(shape)]));

        Load Read(RequestKind kind, Func<int, string> request) =>
            new($"native {kind} {shape}", Wire.Native, ReaderClients, () => client => Frame(request(client)));
    }

    private static byte[] Frame(string request) => RawConnection.Frame(Encoding.ASCII.GetBytes(request.Replace('\'', '"')));
}
