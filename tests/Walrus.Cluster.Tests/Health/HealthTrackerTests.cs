namespace Walrus.Cluster.Tests.Health;

public sealed class HealthTrackerTests
{
    [Theory]
    [InlineData("", 0.6, 0.0, 0.0)]
    [InlineData("1 DiskSlow", 2.0, 0.0, 0.4)]
    [InlineData("2 DiskHung", 0.0, 6.0, 0.0)]
    [InlineData("", 2.0, 4.0, 3.0)]
    [InlineData("", 10.0, 10.0, 10.0)]
    [InlineData("", 2.0, 2.0, 0.0)]
    [InlineData("1 DiskSlow, 2 DiskSlow", 2.0, 2.0, 0.0, 0.0, 0.0)]
    [InlineData("3 DiskHung", 2.0, 2.0, 9.0)]
    [InlineData("", 20.0)]
    [InlineData("1 DiskHung", 30.0)]
    public void Conditions_WithLastingDiskDelays_NameOnlyTheOutliers(string expected, params double[] delays)
    {
        ReportingCluster cluster = new(delays.Length);
        foreach ((int index, double delay) in delays.Index())
        {
            cluster.DiskDelaySeconds[index + 1] = delay;
        }

        cluster.Run(seconds: 4);

        cluster.Conditions().ShouldBe(expected);
    }

    [Fact]
    public void Conditions_DuringAGracefulStop_AreRecoveringUntilTheRestart()
    {
        ReportingCluster cluster = new(3);

        cluster.BeginStop(2);
        cluster.Run(seconds: 0.5);
        cluster.Conditions().ShouldBe("2 Recovering");

        cluster.Restart(2);
        cluster.Conditions().ShouldBeEmpty();
    }

    [Fact]
    public void Conditions_WithRepeatedShortStalls_StayHealthy()
    {
        ReportingCluster cluster = new(3);
        for (int stall = 0; stall < 10; stall++)
        {
            Stall(cluster, seconds: 2.5);
            cluster.Run(seconds: 0.5);

            cluster.Conditions().ShouldBeEmpty();
        }
    }

    [Fact]
    public void Conditions_WithALongerFailureTimeout_TolerateASlowerDisk()
    {
        ReportingCluster cluster = new(3, new ClusterTimeouts(TimeSpan.FromSeconds(5)));

        Stall(cluster, seconds: 60);

        cluster.Conditions().ShouldBeEmpty();
    }

    [Fact]
    public void Recovery_OfADiskThatStillStalls_WaitsUntilTheStallsEnd()
    {
        ReportingCluster cluster = new(3);
        Stall(cluster, seconds: 4);
        for (int stall = 0; stall < 10; stall++)
        {
            cluster.Run(seconds: 5);
            Stall(cluster, seconds: 1);

            cluster.Conditions().ShouldBe("1 Recovering");
        }

        cluster.Run(seconds: 15);
        cluster.Conditions().ShouldBeEmpty();
    }

    [Fact]
    public void Recovery_AfterEachRelapse_TakesTwiceAsLongUntilTheNodeStaysHealthy()
    {
        ReportingCluster cluster = new(3);
        foreach ((int healthySeconds, int recoverySeconds) in new[] { (0, 14), (10, 28), (10, 56), (600, 14) })
        {
            cluster.Run(healthySeconds);
            Stall(cluster, seconds: 4);

            cluster.Run(recoverySeconds - 1);
            cluster.Conditions().ShouldBe("1 Recovering");
            cluster.Run(seconds: 2);
            cluster.Conditions().ShouldBeEmpty();
        }
    }

    [Theory]
    [InlineData(3, "1 BrokenLinks, 2 BrokenLinks", 2)]
    [InlineData(5, "1 BrokenLinks", 2, 3)]
    [InlineData(5, "1 BrokenLinks", 2, 3, 4)]
    public void Conditions_WhenOneNodeLosesLinks_BlameTheEndsWithTheMostLosses(int nodes, string expected, params int[] lost)
    {
        ReportingCluster cluster = new(nodes);

        cluster.Cut(1, lost);
        cluster.Run(seconds: 4);

        cluster.Conditions().ShouldBe(expected);
        cluster.SeenBy(nodes).LostPeersOf(new NodeId(1)).ShouldBe(lost.Select(node => new NodeId(node)));
    }

    [Fact]
    public void Link_DownButNotYetConfirmed_KeepsNewLeadershipsFromBothEnds()
    {
        ReportingCluster cluster = new(3);

        cluster.Cut(1, 2);
        cluster.Run(seconds: 2);

        cluster.SeenBy(3).Conditions.Values.ShouldBe([NodeCondition.Recovering, NodeCondition.Recovering]);
    }

    [Fact]
    public void Leader_FailedOverBehindAnUnreportedLink_IsNeverHealthyForAThirdNode()
    {
        ReportingCluster cluster = new(3);

        cluster.Cut(2, 3);
        cluster.FailOver(Scene.Life(2), unaware: 2);

        for (int report = 0; report < 12; report++)
        {
            cluster.SeenBy(1).IsHealthy(new NodeId(2)).ShouldBeFalse($"report {report}");
            cluster.Run(seconds: 0.5);
        }
    }

    [Fact]
    public void Leader_FailedOverWithoutALastingFault_RecoversForLongerAfterARelapse()
    {
        ReportingCluster cluster = new(3);
        foreach (int recoverySeconds in new[] { 14, 28 })
        {
            cluster.FailOver(Scene.Life(2));
            cluster.FailOver(Scene.Life(2));

            cluster.Run(recoverySeconds - 1);
            cluster.Conditions().ShouldBe("2 Recovering");
            cluster.Run(seconds: 2);
            cluster.Conditions().ShouldBeEmpty();
        }
    }

    [Fact]
    public void Leader_RestartedBetweenTwoFailovers_IsHealthyAtOnce()
    {
        ReportingCluster cluster = new(3);

        cluster.FailOver(Scene.Life(2));
        cluster.Restart(2);
        cluster.Run(seconds: 0.5);
        cluster.FailOver(Scene.Life(2));

        cluster.Conditions().ShouldBeEmpty();
    }

    [Fact]
    public void Link_DownInOneDirection_IsBrokenAtBothEnds()
    {
        ReportingCluster cluster = new(3);

        cluster.Blocked.Add((3, 2));
        cluster.Run(seconds: 4);

        cluster.Conditions().ShouldBe("2 BrokenLinks, 3 BrokenLinks");
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "2 Recovering")]
    public void Node_AfterAnOutage_RecoversUnlessItRestarted(bool restarts, string expected)
    {
        ReportingCluster cluster = new(3);
        cluster.Paused.Add(2);
        cluster.Run(seconds: 10);
        cluster.Conditions().ShouldBe("2 Unreachable");

        cluster.Paused.Clear();
        if (restarts)
        {
            cluster.Restart(2);
        }

        cluster.SeenBy(1).IsHealthy(new NodeId(2)).ShouldBe(restarts);
        cluster.Run(seconds: 5);
        cluster.Conditions().ShouldBe(expected);
    }

    [Fact]
    public void Node_AfterAnIsolation_Recovers()
    {
        ReportingCluster cluster = new(3);
        cluster.Cut(3, 1, 2);
        cluster.Run(seconds: 10);

        cluster.Blocked.Clear();
        cluster.Run(seconds: 5);

        cluster.Conditions().ShouldBe("3 Recovering");
    }

    [Fact]
    public void MajorityDiskDelay_WithOneSlowDisk_RisesOnlyWhenTheMajorityNeedsThatDisk()
    {
        ReportingCluster cluster = new(3);
        cluster.DiskDelaySeconds[1] = 2;
        cluster.Run(seconds: 3);
        cluster.SeenBy(2).MajorityDiskDelay.ShouldBe(TimeSpan.Zero);

        cluster.Paused.Add(3);
        cluster.Run(seconds: 3);

        cluster.SeenBy(2).MajorityDiskDelay.ShouldBe(TimeSpan.FromSeconds(2));
    }

    private static void Stall(ReportingCluster cluster, double seconds)
    {
        cluster.DiskDelaySeconds[1] = 2;
        cluster.Run(seconds);
        cluster.DiskDelaySeconds.Clear();
    }
}
