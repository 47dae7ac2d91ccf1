using System.Globalization;
using Walrus.Simulation.Cluster;
using Walrus.Simulation.Raft;

return args switch
{
    ["explain", var seed] => Campaign.Explain(Number(seed)),
    ["mutations", var seeds] => Campaign.Mutations(Number(seeds)),
    ["run", var first, var seeds, var minutes] => Campaign.Run(Number(first), Number(seeds), Number(minutes)),
    ["cluster-run", var first, var seeds, var minutes] => await ClusterCampaign.RunAsync(Number(first), Number(seeds), Number(minutes)),
    ["cluster-mistakes", var seeds, var at, var stride] => ClusterCampaign.Mistakes(Number(seeds), Number(at), Number(stride)),
    ["cluster-explain", var seed] => ClusterCampaign.Explain(Number(seed), nameof(Mistake)),
    ["cluster-work", var first, var seeds, var stride, var mistake] =>
        ClusterCampaign.Work(Number(first), Number(seeds), Number(stride), mistake),
    ["cluster-survey", var first, var seeds, .. var features] =>
        ClusterCampaign.Work(Number(first), Number(seeds), stride: 1, nameof(Mistake), stopsAtFailure: false, features),
    ["cluster-explain", var seed, var mistake] => ClusterCampaign.Explain(Number(seed), mistake),
    ["cluster-shorten", var seed, var mistake] => ClusterCampaign.Shorten(Number(seed), mistake),
    _ => Usage(),
};

static int Number(string text) => int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);

static int Usage()
{
    Console.Error.WriteLine(
        """
        Raft simulator:
        run FIRST SEEDS MINUTES   runs SEEDS seeds from FIRST, on all processors; 0 minutes is no time limit
        explain SEED              prints the trace of one seed
        mutations SEEDS           prints the first seed that detects each injected bug, and tries at most SEEDS

        Cluster simulator (the BUG "Mistake" injects none):
        cluster-run FIRST SEEDS MINUTES           like run
        cluster-explain SEED [BUG]                like explain
        cluster-shorten SEED BUG                  shrinks a failing seed to the faults that it needs
        cluster-mistakes SEEDS AT STRIDE          like mutations, for the bugs AT, AT + STRIDE and so on
        cluster-work FIRST SEEDS STRIDE BUG       runs seeds in this process, and prints a line for each
        cluster-survey FIRST SEEDS [FEATURE...]   the same, but continues after a failure; only seeds with those features
        """);
    return 2;
}
