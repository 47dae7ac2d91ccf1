using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;

namespace Walrus.Cli.Access;

/// <summary>The <c>certs</c> commands, which run a private certificate authority.</summary>
internal static class CertsCommand
{
    public static Command Create(CommandRunner runner)
    {
        var (newDirectory, newNodes) = (Directory(), Nodes(ArgumentArity.ZeroOrMore));
        var create = new Command(
            "new",
            "Create a certificate authority (CA) and node certificates: `certs new certs --node 1=node1.example,10.0.0.1`")
            {
                newDirectory,
                newNodes,
            };
        runner.Bind(
            create,
            (session, result, _) =>
                Make(session, result.GetRequiredValue(newDirectory), authority => authority.Create(), result.GetValue(newNodes) ?? []));
        var (directory, nodes) = (Directory(), Nodes(ArgumentArity.OneOrMore));
        var node = new Command("node", "Issue or renew node certificates. A renewed one keeps its earlier hosts") { directory, nodes };
        runner.Bind(node, (session, result, _) =>
        {
            var named = result.GetValue(nodes) ?? [];
            if (named.Length == 0)
            {
                session.NoteUnchanged("name each node with --node ID=HOST,...");
            }

            return Make(session, result.GetRequiredValue(directory), static _ => { }, named);
        });
        var clientDirectory = Directory();
        var user = new Argument<string>("USER") { Description = "User name to put in the certificate" };
        var client = new Command("client", "Issue a client certificate for mutual TLS login") { clientDirectory, user };
        runner.Bind(client, (session, result, _) =>
        {
            session.Output.WriteLine(
                new CertificateFolder(result.GetRequiredValue(clientDirectory), session.Time).IssueClient(result.GetRequiredValue(user)));
            return Task.FromResult(ExitCode.Done);
        });
        return new Command("certs", "Create TLS certificates") { create, node, client };
    }

    private static Task<ExitCode> Make(CommandSession session, string directory, Action<CertificateFolder> begin, string[] nodes)
    {
        CertificateFolder folder = new(directory, session.Time);
        begin(folder);
        foreach (var node in nodes)
        {
            var (id, hosts) =
                (node[..node.IndexOf('=', StringComparison.Ordinal)], node[(node.IndexOf('=', StringComparison.Ordinal) + 1)..]);
            var names = hosts.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            foreach (var name in names.Where(static name => Uri.CheckHostName(name.TrimStart('*', '.')) == UriHostNameType.Unknown))
            {
                session.Warn($"'{name}' is not a host name or an IP address: separate hosts with commas, and omit ports");
            }

            var number = long.Parse(id, CultureInfo.InvariantCulture);
            session.Output.WriteLine(folder.IssueNode(number, [.. folder.HostsOf(number), .. names]));
        }

        return Task.FromResult(ExitCode.Done);
    }

    private static Argument<string> Directory() =>
        new("DIRECTORY") { Description = "Directory of the CA. Do not copy its private key to the nodes" };

    private static Option<string[]> Nodes(ArgumentArity arity)
    {
        var nodes = new Option<string[]>("--node")
        {
            Description = "Node id with the host names and IP addresses for its certificate. Repeatable",
            HelpName = "ID=HOST,...",
            Arity = arity,
            AllowMultipleArgumentsPerToken = true,
        };
        nodes.Validators.Add(result =>
        {
            foreach (var token in result.Tokens)
            {
                if (token.Value.Split('=', 2) is not [var id, { Length: > 0 }]
                    || !long.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                    || number < 1)
                {
                    result.AddError($"--node: '{token.Value}' is not ID=HOST,..., such as 1=node1.example,10.0.0.1");
                }
            }
        });
        return nodes;
    }
}
