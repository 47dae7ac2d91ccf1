using static Walrus.Schemas.Tests.ProtobufSamples;

namespace Walrus.Schemas.Tests;

/// <summary>Inputs that release 0.1.1536 accepted, and the texts that it stored for them.</summary>
public sealed class ProtobufStoredSchemaTests
{
    [Fact]
    public void CanonicalText_OfAnUndamagedSchema_IsUnchanged()
    {
        Schema schema = Proto(Examples.Protobuf);

        schema.FindLegacyIdentity().ShouldBeNull();
        schema.Text.ShouldBe("""
            syntax = "proto3";
            package shop;
            import "google/protobuf/timestamp.proto";
            import "confluent/meta.proto";
            option csharp_namespace = "Shop.Contracts";

            message Order {
              reserved 20 to 29;
              reserved 100 to max;
              reserved "old";
              sint64 id = 1 [json_name = "ID", deprecated = true];
              message Line {
                string name = 1 [(confluent.field_meta) = { doc: "the \"name\"" tags: "PII" }];
                repeated double prices = 2;
              }
              map<string, .shop.Order.Line> lines = 2;
              oneof payment {
                .shop.State state = 3;
                bytes token = 4;
              }
              optional .google.protobuf.Timestamp time = 5;
              message Late {
                bool yes = 1;
              }
            }

            enum State {
              reserved 5;
              NEW = 0;
              PAID = 1;
            }

            service Orders {
              rpc Watch(.shop.Order) returns (stream .shop.Order) {
              }
            }

            """);
    }

    [Theory]
    [InlineData("(r.check).rule = { id: 'a' }, (r.check).rule = { id: 'b' }", "(r.check) = { rule: { id: 'a' id: 'b' } }", false)]
    [InlineData("(r.all) = { id: 'a' }, (r.all) = { level: LOW }", "(r.all) = { id: 'a' level: LOW }", true)]
    [InlineData("(r.check) = { rule: [{ id: '' }, { id: 'b' }] }", "(r.check) = { rule: { } rule: { id: 'b' } }", true)]
    [InlineData("(r.unit) = '', deprecated = true", "deprecated = true", true)]
    [InlineData("(r.check).(r.strict) = true", "(r.check) = { }", true)]
    [InlineData("(r.check).part.count = 5", "(r.check) = { part: { } }", true)]
    [InlineData("(r.unit) = '😀\\d'", "(r.unit) = '\uFFFD\uFFFD?'", true)]
    [InlineData("default = 1.25e-7", "default = 1e-07", true)]
    public void DamagedOptions_AsStored_StayTheSameAndAreFoundByTheOriginal(string original, string damaged, bool isAmbiguous)
    {
        Schema stored = Proto(WithOptions(damaged));

        stored.Text.Replace('"', '\'').ShouldContain($"[{damaged}]");
        stored.Decode("00 09000000000000F83F").ShouldBe("{'f':1.5}");
        Proto(WithOptions(original)).FindLegacyIdentity().ShouldBe(new LegacyIdentity(stored.Identity, isAmbiguous));
    }

    [Theory]
    [InlineData("optional bool f = 1 [(r.check) = { next { steps: [] } }];", "optional bool f = 1;")]
    [InlineData("optional bool f = 1 [(r.check).steps = []];", "optional bool f = 1;")]
    [InlineData("optional bool f = 1 [(r.check) = { rule: [{ steps: [] }, {}] }];", "optional bool f = 1 [(r.check) = { rule: { } }];")]
    [InlineData("optional bool f = 1 [(r.check).steps = -010];", "optional bool f = 1 [(r.check) = { steps: -10 }];")]
    [InlineData("optional int32 a = 010 [default = 017]; reserved 020;", "reserved 20; optional int32 a = 10 [default = 17];")]
    [InlineData("enum E { A = 010; }", "enum E { A = 10; }")]
    [InlineData(
        "optional bool f = 1 [(r.check) = { id: '\\377' raw: '\\377' }];",
        "optional bool f = 1 [(r.check) = { id: '\uFFFD' raw: '\\377' }];")]
    [InlineData("optional string s = 1 [default = 'a\\303'];", "optional string s = 1 [default = 'a\uFFFD'];")]
    [InlineData("optional bool f = 1 [(r.unit) = '\\ud83d\\ude00\\*\\ '];", "optional bool f = 1 [(r.unit) = '\uFFFD\uFFFD??'];")]
    [InlineData("reserved 'a', '\\x62';", "reserved 'a'; reserved '\\\\x62';")]
    [InlineData("optional M a_ö = 1 [json_name = 'aÖ'];", "optional .M a_ö = 1;")]
    public void Original_ThatWasStoredWithOtherValues_HasTheLegacyIdentity(string original, string stored) =>
        Message(original).FindLegacyIdentity().ShouldBe(new LegacyIdentity(Message(stored).Identity, IsAmbiguous: true));

    [Theory]
    [InlineData("optional M a_ö_b = 1;", "optional .M a_ö_b = 1 [json_name = 'a_öB'];")]
    [InlineData("map<bool, M> _é = 1;", "map<bool, .M> _é = 1 [json_name = '_é'];")]
    [InlineData("map<bool, M> a_ö = 1; message AÖEntry {}", "map<bool, .M> a_ö = 1 [json_name = 'a_ö']; message AÖEntry { }")]
    [InlineData(
        "map<bool, M> a = 1; optional M b = 2; message N {} map<bool, M> c = 1;",
        "message N { } map<bool, .M> a = 1; map<bool, .M> c = 1; optional .M b = 2;")]
    public void Original_ThatWasStoredInAnotherSpelling_HasTheSameIdentity(string original, string stored) =>
        Message(original).Identity.ShouldBe(Message(stored).Identity);

    [Theory]
    [InlineData("optional M a = 008; optional M b = 010;", "optional .M a = 8; optional .M b = 10;")]
    [InlineData("optional string s = 1 [default = 'C:\\xml'];", "optional string s = 1 [default = 'C:ml'];")]
    [InlineData("optional string s = 1 [default = '\\ud83d'];", "optional string s = 1 [default = '\uFFFD'];")]
    public void Original_ThatIsNowInvalid_HasADefectAndTheSameIdentity(string original, string stored)
    {
        Message(original).Defect.ShouldNotBeNull().ShouldMatch("already in use|escape");
        Message(original).Identity.ShouldBe(Message(stored).Identity);
    }

    [Theory]
    [InlineData("reserved -1.5;", "reserved -1.5;")]
    [InlineData("reserved a, -, -b;", "reserved a; reserved -; reserved -b;")]
    [InlineData("reserved -1.5, 2;", "reserved -1.5; reserved 2;")]
    public void ReservedName_WithALeadingHyphen_HasADefectAndTheSameIdentity(string original, string stored)
    {
        Schema schema = Proto($"edition = '2023'; message M {{ {original} }}");

        schema.Defect.ShouldNotBeNull().ShouldContain("cannot be reserved");
        schema.Identity.ShouldBe(Proto($"edition = '2023'; message M {{ {stored} }}").Identity);
    }

    [Theory]
    [InlineData("package my-shop message Größe { optional int32 1st = 1; }", "optional int32 1st = 1;")]
    [InlineData("import 'google/protobuf/timestamp.proto'; message M { optional Timestamp t = 1; }", ".google.protobuf.Timestamp")]
    [InlineData("message M { optional M .m = 1; }", ".M .m = 1;")]
    [InlineData("message Line { optional line next = 1; }", ".Line next")]
    [InlineData("package p; syntax = 'proto2'; enum E { A = 0xFFFFFFFF; B = -1; } enum F { A = 1; }", "A = -1;")]
    [InlineData("option java_package = a; option java_package = b; option optimize_for = 'speed';", "\"b\";\noption optimize_for = SPEED")]
    [InlineData("import 'protobuf-net/bcl.proto'; message M { optional bcl.Guid id = 1 [deprecated = True,]; }", "[deprecated = true]")]
    public void Text_ThatProtocRejects_IsStillAccepted(string text, string printed)
    {
        Schema schema = Proto(text);

        schema.Defect.ShouldBeNull();
        schema.Text.ShouldContain(printed, Case.Sensitive);
    }

    [Theory]
    [InlineData("message M { optional bool a = 1; map<bool, M> b = 2; map<bool, M> c = 2; }", "already in use")]
    [InlineData("message M { optional bool a = 1; } enum E { reserved 0; A = 0; }", "reserved")]
    [InlineData("message M { optional bool a = 1; map<bool, M> b.c = 2; }", "dot")]
    [InlineData("import 'default'; message M { optional bool a = 1; }", "cycle")]
    public void InvalidSchema_AsStored_HasADefectButDecodes(string text, string defect)
    {
        Schema schema = Proto(text);

        schema.Defect.ShouldNotBeNull().ShouldContain(defect);
        schema.Decode("00 0801").ShouldBe("{'a':true}");
    }

    [Fact]
    public void BuiltInFiles_OfTheRelease_CanAllBeImported()
    {
        (string Folder, string Files)[] folders =
        [
            ("google/protobuf", "any api descriptor duration empty field_mask source_context struct timestamp type wrappers"),
            ("google/protobuf", "compiler/plugin c_sharp_features cpp_features go_features java_features"),
            ("google/type", "calendar_period color date datetime dayofweek decimal expr fraction interval latlng localized_text"),
            ("google/type", "money month phone_number postal_address quaternion timeofday"),
            ("google/api", "annotations client field_behavior field_info http launch_stage resource routing"),
            ("google", "rpc/code rpc/error_details rpc/status longrunning/operations"),
            ("confluent", "meta type/decimal types/decimal"),
            ("protobuf-net", "bcl protogen"),
        ];

        Proto(string.Concat(from one in folders from file in one.Files.Split(' ') select $"import '{one.Folder}/{file}.proto';"))
            .Defect.ShouldBeNull();
    }

    private static Schema Message(string body) => Proto($"import 'rules.proto'; message M {{ {body} }}");
}
