using System.Buffers;
using System.Text;

namespace Walrus.Protocol.Tests;

public sealed class AdminRequestTests
{
    private static readonly (RequestKind Kind, string Json)[] Valid =
    [
        (RequestKind.CreateTopic, """{"topic":"a","partitions":3,"settings":{"acks":"leader","segment.ms":"5"}}"""),
        (RequestKind.CreatePartitions, """{"topic":"a","partitions":3}"""),
        (RequestKind.ListOffsets, """{"topic":"a","to":"@17","partitions":[0,1]}"""),
        (RequestKind.ListGroups, "{}"),
        (RequestKind.DescribeGroup, """{"group":"g","topic":"a"}"""),
        (RequestKind.ResetOffsets, """{"group":"g","kind":"kafka","topic":"a","to":"-5","dry_run":true}"""),
        (RequestKind.DeleteGroup, """{"group":"g"}"""),
        (RequestKind.DeleteOffsets, """{"group":"g","topic":"a","partitions":[2]}"""),
        (RequestKind.Compact, """{"topic":"a"}"""),
        (RequestKind.ListTransactions, """{"transactional_id":"t","all":true}"""),
        (RequestKind.AbortTransaction, """{"transactional_id":"t"}"""),
        (RequestKind.ListSubjects, """{"subject":"a"}"""),
        (RequestKind.GetSchema, """{"id":7}"""),
        (RequestKind.ImportSchema,
            """{"subject":"a","version":{"version":1,"id":7,"deleted":false},"schema":{"type":"JSON","text":"e30=","references":[]}}"""),
        (RequestKind.ImportSchemaSettings, """{"settings":{"compatibility":"FULL"},"next_id":8}"""),
        (RequestKind.BackupCut, "{}"),
        (RequestKind.BackupOffsets, """{"partition":3,"end":70}"""),
        (RequestKind.PauseCompaction, """{"duration_ms":30000}"""),
        (RequestKind.RotateSecret, "{}"),
        (RequestKind.DeleteRecords, """{"topic":"a","before":"current-3","partitions":[0],"dry_run":true}"""),
        (RequestKind.RegisterSchema, """{"subject":"a","schema":{"type":"JSON","text":"e30=","references":[]}}"""),
        (RequestKind.CheckSchema, """{"subject":"a","schema":{"type":"JSON","text":"e30=","references":[]},"version":2}"""),
        (RequestKind.CompareSchemas, """{"subject":"a","from":1,"to":2}"""),
        (RequestKind.SetCompatibility, """{"compatibility":"FULL","subject":"a"}"""),
        (RequestKind.DeleteSubject, """{"subject":"a","version":1,"permanent":true}"""),
        (RequestKind.ListMirrors, """{"patterns":["a*"]}"""),
        (RequestKind.SyncMirror, """{"topic":"a","source":"c/t","starts":[5],"configs":{"retention.ms":"9"},"caught_up_ms":1}"""),
        (RequestKind.MirrorTails, """{"topic":"a","id":3,"ends":{"0":7}}"""),
        (RequestKind.MirrorOffsets, """{"topic":"a","id":3,"group":"g","offsets":{"0":7}}"""),
        (RequestKind.PromoteMirror, """{"topic":"a","id":3,"end":7}"""),
        (RequestKind.GroupConfigs, """{"group":"g"}"""),
        (RequestKind.ConfigureGroup, """{"group":"g","configs":{"share.delivery.count.limit":"3"}}"""),
        (RequestKind.RetryDeadLetters, """{"topic":"orders","group":"g","until":[4]}"""),
        (RequestKind.MirrorConfigs, """{"group":"g","configs":{"a":"1","b":null},"dry_run":true}"""),
        (RequestKind.PreviewRetention, """{"topic":"a","bytes":7}"""),
        (RequestKind.WhoAmI, "{}"),
        (RequestKind.NodeReport, """{"node":1,"full":true}"""),
        (RequestKind.ListDeadLetters, """{"topic":"orders","group":"g","filter":{"reason":"timeout"},"limit":5}"""),
        (RequestKind.DiscardDeadLetters, """{"topic":"orders","group":"g","filter":{"letters":[{"partition":0,"offset":3}]}}"""),
        (RequestKind.DescribeQueue, """{"topic":"orders","group":"g"}"""),
        (RequestKind.UnblockRecord, """{"topic":"orders","group":"g","partition":0,"offset":3,"dead_letter":true}"""),
        (RequestKind.CreateQueue, """{"topic":"orders","group":"g","partitions":2}"""),
        (RequestKind.DeclareQueue, """{"topic":"orders","group":"g","configs":{"a":"b"},"creates_topics":true}"""),
    ];

    private static readonly string[] Fragments = ["null", "[]", "{}", "\"\"", "-1", "1e99", "true", "\"", ",", "\\ud800", "99999999999"];

    [Fact]
    public void Parse_OfEachCommand_Succeeds()
    {
        Valid.Select(static command => command.Kind).ShouldBe(AdminCommands.Kinds);
        Valid.ShouldAllBe(command => Parse(command.Kind, Encoding.UTF8.GetBytes(command.Json)).Kind == command.Kind);
    }

    [Fact]
    public void Parse_OfDamagedArguments_ReturnsARequestOrAnError()
    {
        Random random = new(47);
        for (int round = 0; round < 5_000; round++)
        {
            (RequestKind kind, string json) = Valid[random.Next(Valid.Length)];
            int start = random.Next(json.Length);
            int end = Math.Min(json.Length, start + random.Next(9));
            byte[] bytes = Encoding.UTF8.GetBytes(json[..start] + Fragments[random.Next(Fragments.Length)] + json[end..]);
            if (random.Next(8) == 0)
            {
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            }

            Request request = Parse(kind, bytes);

            (request.Kind == RequestKind.Invalid || AdminCommands.KindOf(request.Admin!) == kind).ShouldBeTrue(Convert.ToHexString(bytes));
        }
    }

    private static Request Parse(RequestKind kind, byte[] json) => RequestParser.ParseAdmin(kind, new ReadOnlySequence<byte>(json));
}
