using System.CommandLine;
using Walrus.Broker.Configuration;
using Walrus.Storage;

namespace Walrus.Node.Options;

/// <summary>The defaults of <c>--container</c>. As flags or variables of the image, they would override the user's settings.</summary>
internal static class ContainerDefaults
{
    private const string DataDirectory = "/data";
    private const string AllAddresses = "0.0.0.0";

    /// <summary>Returns arguments that must precede all others, because the last value of a flag wins.</summary>
    public static string[] Arguments(Flags flags) =>
    [
        flags.Storage.DataDirectory.Name, DataDirectory,
        flags.Clients.ClientHost.Name, AllAddresses, flags.Http.HttpHost.Name, AllAddresses, flags.Cluster.RaftHost.Name, AllAddresses,
    ];

    /// <summary>
    /// Images before 0.2 used /data unless the command line named another directory. Returns an error if obeying a variable or the
    /// configuration file would now start an empty broker beside that store.
    /// </summary>
    public static string? FindAbandonedStore(ParseResult commandLine, Flags flags, NodeOptions options)
    {
        return commandLine.GetValue(flags.Storage.DataDirectory) is null && HasStore(DataDirectory) && !HasStore(options.DataDirectory)
            ? $"The data directory is set to {options.DataDirectory}, which has no store, but {DataDirectory} has one. Images before 0.2 "
                + $"ignored that setting. Remove the setting or move the files. To start empty, pass --data-dir {options.DataDirectory}."
            : null;

        bool HasStore(string root) => Directory.Exists(Path.Combine(NamespaceKey.Directory(root, options.InstanceKey), "journal"));
    }
}
