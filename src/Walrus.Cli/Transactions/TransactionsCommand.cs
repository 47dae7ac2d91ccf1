using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Protocol;

namespace Walrus.Cli.Transactions;

/// <summary>The <c>transactions</c> commands.</summary>
internal static class TransactionsCommand
{
    public static Command Create(CommandRunner runner)
    {
        var all = new Option<bool>("--all") { Description = "Also list the transactional IDs without an open transaction" };
        var list = new Command("list", "List open transactions") { all };
        runner.BindConnected(list, async (session, result, cancellationToken) =>
        {
            var found =
                await session.Client.ListTransactionsAsync(new TransactionListRequest(All: result.GetValue(all)), cancellationToken);
            return Write(session, found, () => TransactionTables.Of(found, session.OutputText));
        });

        var id = new Argument<string>("ID") { Description = "The producer's transactional ID" };
        var describe = new Command("describe", "Show a transactional ID's state and the partitions of its transaction") { id };
        runner.BindConnected(describe, async (session, result, cancellationToken) =>
        {
            var name = result.GetRequiredValue(id);
            return await session.Client.ListTransactionsAsync(new TransactionListRequest(name), cancellationToken) is [var found]
                ? Write(session, [found], () => TransactionTables.Of(found, session.OutputText))
                : throw new CliException(
                    ExitCode.Refused, $"unknown transactional ID '{GroupTables.Printable(name)}': see `transactions list --all`");
        });

        var abort = new Command("abort", "Abort an open transaction and fence its producer") { id };
        runner.BindConnected(abort, async (session, result, cancellationToken) =>
        {
            await session.Client.AbortTransactionAsync(result.GetRequiredValue(id), cancellationToken);
            session.Results.ClusterDone();
            return ExitCode.Done;
        });
        return new Command("transactions", "Inspect and abort Kafka transactions") { list, describe, abort };
    }

    private static ExitCode Write(CommandSession session, IReadOnlyList<TransactionDocument> transactions, Func<string> text)
    {
        if (session.Settings.Format == OutputFormat.Json)
        {
            foreach (var transaction in transactions)
            {
                session.Output.WriteLine(JsonSerializer.Serialize(transaction, ProtocolJson.Default.TransactionDocument));
            }
        }
        else if (transactions.Count == 0)
        {
            session.Note("no transactions");
        }
        else
        {
            session.Output.Write(text());
        }

        return ExitCode.Done;
    }
}
