using System.Globalization;
using Walrus.Client;

namespace Walrus.Testing.Processes;

/// <summary>The settings of a node process. It uses free ports by default.</summary>
public sealed record NodeSettings(string DataDirectory)
{
    /// <summary>The <c>walrus</c> executable of another build, or null for this build's.</summary>
    public string? Program { get; init; }

    /// <summary>The node's network namespace, or null for that of the tests.</summary>
    public string? Namespace { get; init; }

    /// <summary>The host for client connections.</summary>
    public string ClientHost { get; init; } = "127.0.0.1";

    /// <summary><c>each</c>, <c>none</c>, or an interval.</summary>
    public string Fsync { get; init; } = "each";

    /// <summary>0 selects a free port.</summary>
    public int ClientPort { get; init; }

    /// <summary>0 selects a free port.</summary>
    public int RaftPort { get; init; }

    /// <summary>0 selects a free port.</summary>
    public int HttpPort { get; init; }

    /// <summary>The node's ID.</summary>
    public int NodeId { get; init; } = 1;

    /// <summary>The peer address of a member to join through. Null for a founder, or for a node that has already joined.</summary>
    public string? Join { get; init; }

    /// <summary>Null leaves the default of 64 MiB.</summary>
    public long? JournalFileBytes { get; init; }

    /// <summary>Null leaves the default of 4.</summary>
    public int? JournalFiles { get; init; }

    /// <summary>The number of records after which a segment is sealed, checked every 10 ms. Null leaves the defaults.</summary>
    public int? SegmentEntries { get; init; }

    /// <summary>The password of the user <c>admin</c>, with which <see cref="NodeProcess.Connect"/> also logs in.</summary>
    public string? AdminPassword { get; init; }

    /// <summary>The CA that clients must trust, if the flags enable TLS.</summary>
    public string? CaFile { get; init; }

    /// <summary>How the administrator connects.</summary>
    public ClientSecurity Security => (CaFile is null ? ClientSecurity.None : ClientSecurity.None.WithFiles(CaFile)) with
    {
        User = AdminPassword is null ? null : "admin",
        Password = AdminPassword,
    };

    /// <summary>Further flags.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];

    /// <summary>
    /// Settings with small journal files. A few hundred records fill one, so the node constantly switches files and writes packs.
    /// </summary>
    public static NodeSettings SmallJournal(string dataDirectory) =>
        new(dataDirectory) { JournalFileBytes = 1024 * 1024, JournalFiles = 3 };

    /// <summary>Further environment variables.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>The command line.</summary>
    public IEnumerable<string> Arguments()
    {
        yield return "--data-dir";
        yield return DataDirectory;
        yield return "--client-host";
        yield return ClientHost;
        yield return "--client-port";
        yield return Text(ClientPort);
        yield return "--http-port";
        yield return Text(HttpPort);
        yield return "--raft-port";
        yield return Text(RaftPort);
        yield return "--node-id";
        yield return Text(NodeId);
        yield return "--fsync";
        yield return Fsync;
        if (JournalFileBytes is { } bytes)
        {
            yield return "--journal-file-bytes";
            yield return Text(bytes);
        }

        if (JournalFiles is { } files)
        {
            yield return "--journal-files";
            yield return Text(files);
        }

        if (Join is { } member)
        {
            yield return "--join";
            yield return member;
        }

        foreach (string flag in Flags)
        {
            yield return flag;
        }
    }

    /// <summary>The environment.</summary>
    public Dictionary<string, string> Environment()
    {
        Dictionary<string, string> variables = new(Variables, StringComparer.Ordinal);
        if (SegmentEntries is { } entries)
        {
            variables["WALRUS_MAX_SEGMENT_ENTRIES"] = Text(entries);
            variables["WALRUS_MONITOR_CHECK_MS"] = "10";
        }

        if (AdminPassword is not null)
        {
            variables["WALRUS_ADMIN_PASSWORD"] = AdminPassword;
        }

        return variables;
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
