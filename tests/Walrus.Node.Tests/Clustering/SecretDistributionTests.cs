using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Identity;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Security;

namespace Walrus.Node.Tests.Clustering;

public sealed class SecretDistributionTests
{
    private static readonly ClusterMetadata Upgraded = ClusterMetadata.Empty with
    {
        Cluster = new ClusterId(Guid.AllBitsSet),
        Level = FormatLevel.Baseline,
        Access = AccessTable.Empty with { Mode = AccessMode.Required },
        Nodes = ClusterMetadata.Empty.Nodes.AddRange(
            Enumerable.Range(1, 3).Select(id => KeyValuePair.Create(new NodeId(id), SomeNode.Of(id)))),
    };

    /// <summary>Each node decides on any earlier state of the log, as it does while it lags or replays after a restart.</summary>
    [Fact]
    public void Distribution_InAnyOrderAndOnStaleMetadata_RequiresTheSecretOnlyAfterAllNodesStoredIt()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            Random random = new(seed);
            List<ClusterMetadata> log = [Upgraded];
            PeerAuthentication?[] stored = new PeerAuthentication?[3];
            for (int step = 0; step < 200; step++)
            {
                int index = random.Next(stored.Length);
                NodeId node = new(index + 1);
                ClusterMetadata seen = log[random.Next(2) == 0 ? ^1 : random.Next(log.Count)];
                SecretStep next = SecretDistributor.Next(seen, node, stored[index]);
                if (next == SecretStep.Store)
                {
                    (stored[index] is { IsRequired: true }).ShouldBeFalse($"seed {seed}");
                    stored[index] = seen.PeerAuthentication;
                }
                else if (next != SecretStep.Wait)
                {
                    MetadataCommand command = next == SecretStep.Create
                        ? new CreateSecret(ClusterSecret.Generate())
                        : new ConfirmSecret(node);
                    log.Add(MetadataRules.Apply(log[^1], command).State);
                }

                (stored.Any(static own => own is { IsRequired: true }) && stored.Contains(null)).ShouldBeFalse($"seed {seed}");
            }

            stored.Distinct().ShouldBe([new PeerAuthentication(log[^1].Secret!, IsRequired: true)], $"seed {seed}");
        }
    }

    [Fact]
    public void Rotations_InAnyOrderAndOnStaleMetadata_LeaveAllNodesACommonSecretAndEndWithTheNewest()
    {
        for (int seed = 0; seed < 100; seed++)
        {
            Random random = new(seed);
            List<ClusterMetadata> log = [Upgraded with { Secret = ClusterSecret.Generate() }];
            PeerAuthentication[] stored = [.. Enumerable.Repeat(log[0].PeerAuthentication!, 3)];
            for (int step = 0; step < 400; step++)
            {
                int index = random.Next(stored.Length);
                NodeId node = new(index + 1);
                ClusterMetadata seen = log[random.Next(2) == 0 ? ^1 : random.Next(log.Count)];
                switch (SecretDistributor.Next(seen, node, stored[index]))
                {
                    case SecretStep.Store:
                        stored[index] = SecretRecord.Of(seen.PeerAuthentication!).ToAuthentication()!;
                        break;
                    case SecretStep.Confirm:
                        log.Add(MetadataRules.Apply(log[^1], new ConfirmSecret(node, seen.SecretGeneration)).State);
                        break;
                    case SecretStep.Wait when step < 250:
                        log.Add(MetadataRules.Apply(log[^1], new RotateSecret(seen.SecretGeneration + 1, ClusterSecret.Generate())).State);
                        break;
                }

                stored[0].Accepted.Intersect(stored[1].Accepted).Intersect(stored[2].Accepted).ShouldNotBeEmpty($"seed {seed}");
                stored.All(static own => own.IsRequired).ShouldBeTrue($"seed {seed}");
            }

            log[^1].SecretGeneration.ShouldBeGreaterThan(1);
            stored.SelectMany(static own => own.Accepted).Distinct().ShouldBe([log[^1].Secret!], $"seed {seed}");
        }
    }

    [Fact]
    public void Warning_WhileANodeLacksTheSecret_NamesItUntilItIsRemoved()
    {
        MetadataCommand[] commands = [new CreateSecret(ClusterSecret.Generate()), new ConfirmSecret(new(1)), new ConfirmSecret(new(2))];
        ClusterMetadata state = commands.Aggregate(Upgraded, static (before, command) => MetadataRules.Apply(before, command).State);

        PeerPortWarning.Describe(state, requiresTls: false).ShouldNotBeNull().ShouldContain(": 3.");
        PeerPortWarning.Describe(MetadataRules.Apply(state, new RemoveNode(new(3), IsForced: true)).State, requiresTls: false)
            .ShouldBeNull();
    }

    [Fact]
    public void Warning_WithoutASecret_AppearsUnlessPeersNeedTls()
    {
        PeerPortWarning.Describe(Upgraded, requiresTls: false).ShouldNotBeNull().ShouldContain("not protected");
        PeerPortWarning.Describe(Upgraded, requiresTls: true).ShouldBeNull();
    }
}
