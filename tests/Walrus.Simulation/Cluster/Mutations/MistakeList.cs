namespace Walrus.Simulation.Cluster;

/// <summary>All injected bugs.</summary>
internal static class MistakeList
{
    public static IReadOnlyList<Mistake> All { get; } =
    [
        new AcknowledgesBeforeItFlushes(),
        new ForgetsToFlush(),
        new GoesOnInItsOldLife(),
        new PromisesAndTakesOn(),
        new CountsOneTooFew(),
        new SealsWithoutAsking(),
        new SealsOneTooShort(),
        new RollsOverUndrained(),
        new AcknowledgesAlone(),
        new AnswersBeforeTheMove(),
        new KeepsMovesInMemory(),
        new LeavesEntriesOut(),
        new LoadsTooFewMoves(),
        new ForgetsACommand(),
        new IgnoresSnapshots(),
        new TrimsWhatIsKept(),
        new DeletesWhatIsNotMentioned(),
        new AppendsRetriesAgain(),
        new GoesOnWhenRemoved(),
        new RemovesWhatIsInUse(),
        new CopiesInWordOnly(),
        new MovesOneCopyTooMany(),
        new KeepsAcknowledgementsInMemory(),
        new AcknowledgesAllBefore(),
        new ForgetsWhatIsDoneAhead(),
        new LetsGoOfValuesTooEarly(),
        new SendsLostAppendsAgain(),
        new LetsEntriesOvertake(),
        new SendsLostCursorCallsAgain(),
        new TakesSilenceForConsent(),
        new ShowsWhatIsNotCommitted(),
        new AcknowledgesAFailedFlush(),
        new LeavesDamageAlone(),
        new TakesDamageForTheEnd(),
        new VouchesForAnEmptyDisk(),
        new VouchesForWhatIsLeft(),
        new KeepsItsVoteOnAnEmptyDisk(),
        new TrimsOneMoreThanItMust(),
        new DeletesMoreThanWasAgreed(),
        new PassesTheGoneForTheEnd(),
        new ServesOffsetsUnconfirmed(),
        new RestartsSessionsAtRollover(),
        new NamesItselfLeader(),
        new NamesItselfCoordinator(),
        new GuessesHighWatermark(),
        new RedirectsOffsetFetch(),
        new ReturnsUnexpectedFetchError(),
        new IgnoresAcksAll(),
        new IgnoresSequenceNumbers(),
        new ReversesBatches(),
        new AcknowledgesReusedSequences(),
        new AcceptsOvertakingBatches(),
        new SwapsBeforeReplication(),
        new RemovesTombstonesEarly(),
        new ServesStaleCompactedReplicas(),
        new CompactsProducerState(),
        new HasNoConnectionFence(),
        new SkipsWaitForMarkers(),
        new IgnoresTransactionNumbers(),
        new SkipsAnAbortMarker(),
        new CutsWithoutHoldingCommits(),
        new OmitsAbortedTransactions(),
        new ReportsOpenRecordsAsStable(),
        new AssumesRevocation(),
        new TrustsUploads(),
        new DeletesAllAttempts(),
        new IgnoresExpectedEnd(),
        new ExpiresLocksEarly(),
        new StoresNoAccepts(),
        new StoresNoDeliveryCounts(),
        new LosesDeadLetters(),
        new LosesRepublishedRecords(),
        new RepublishesWithoutAStamp(),
        new IgnoresAddedPartitions(),
        new StoresNoClosedLetters(),
        new StoresNoBackoff(),
        new DeliversAbortedRecords(),
        new DropsLocksAtRollover(),
        new SkipsKeysAfterFailover(),
        new IgnoresKeys(),
        new CountsWaitingAsAnAttempt(),
        new BlocksAllKeys(),
        new SchedulesByItsOwnClock(),
        new SchedulesAbortedRecords(),
        new CheckpointsBeforeTheCopy(),
        new RepeatsScheduledBatches(),
        new CutsTheTargetFirst(),
        new DeliversWithoutConfirmation(),
        new CountsBytesTwice(),
        new RotatesStableLeaders(),
        new ForgetsWhichPartitionsRotate(),
        new BalancesAgainstRotation(),
        new PostponesBalancingForever(),
    ];

    /// <summary>
    /// A known detecting seed for each bug that needs more than ten. A search tries it first, and then starts at the bug's first seed.
    /// </summary>
    private static readonly Dictionary<string, int> FoundBy = new(StringComparer.Ordinal)
    {
        [nameof(ForgetsWhichPartitionsRotate)] = 200_000_046,
        [nameof(AcknowledgesBeforeItFlushes)] = 18,
        [nameof(AcknowledgesAllBefore)] = 36,
        [nameof(GoesOnWhenRemoved)] = 16,
        [nameof(RemovesWhatIsInUse)] = 16,
        [nameof(MovesOneCopyTooMany)] = 16,
        [nameof(ForgetsWhatIsDoneAhead)] = 363,
        [nameof(ShowsWhatIsNotCommitted)] = 72,
        [nameof(LeavesDamageAlone)] = 114,
        [nameof(TakesDamageForTheEnd)] = 114,
        [nameof(ServesOffsetsUnconfirmed)] = KafkaPlan.FirstSeed + 4,
        [nameof(NamesItselfCoordinator)] = KafkaPlan.FirstSeed + 16,
        [nameof(GuessesHighWatermark)] = KafkaPlan.FirstSeed + 4,
        [nameof(RestartsSessionsAtRollover)] = KafkaPlan.FirstSeed + 1,
        [nameof(ServesStaleCompactedReplicas)] = CompactionPlan.FirstSeed + 64,
        [nameof(TrustsUploads)] = TierPlan.FirstSeed + 5,
        [nameof(SkipsKeysAfterFailover)] = CombinedPlan.FirstSeed + 146,
        [nameof(SchedulesByItsOwnClock)] = CombinedPlan.FirstSeed + 300,
    };

    /// <summary>The seeds to try, the most likely first.</summary>
    public static IEnumerable<int> Seeds(Mistake mistake, int seedsMax)
    {
        IEnumerable<int> seeds = Enumerable.InfiniteSequence(mistake.FirstSeed, 1)
            .Where(seed => mistake.CanShowIn(ClusterPlan.Of(seed)))
            .Take(seedsMax);
        return FoundBy.TryGetValue(mistake.Name, out int known) ? seeds.Prepend(known) : seeds;
    }

    public static Mistake Find(string name) => name == nameof(Mistake) ? Mistake.None : All.Single(mistake => mistake.Name == name);
}
