using System.Globalization;

namespace Walrus.Testing.Histories;

/// <summary>Formats operations and contradictions.</summary>
internal static class HistoryWords
{
    private const int ValueCharsMax = 40;

    /// <summary>Describes a violation, and lists its operations by start time. Times are relative to the first operation.</summary>
    public static Contradiction Tell(Breach breach, string what, params IReadOnlyList<Operation> operations)
    {
        Operation[] told = [.. operations.Distinct().OrderBy(operation => operation.Started)];
        long zero = told.Length == 0 ? 0 : told[0].Started;
        string story = string.Join("\n", told.Select(operation => "  " + Of(operation, zero)));
        return new Contradiction(breach, $"{breach}: {what}{(told.Length == 0 ? "" : "\n")}{story}", told);
    }

    /// <summary>Quotes a value, and shortens a long one.</summary>
    public static string Value(string value) => value.Length <= ValueCharsMax ? $"'{value}'" : $"'{value[..ValueCharsMax]}…'";

    private static string Of(Operation operation, long zero)
    {
        string ended = operation.Ended == Operation.Never
            ? "never"
            : string.Create(CultureInfo.InvariantCulture, $"{operation.Ended - zero}");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"#{operation.Number} {operation.Client} [{operation.Started - zero} to {ended}]: {Deed(operation)}");
    }

    private static string Of(GivenEntry entry) =>
        string.Create(CultureInfo.InvariantCulture, $"{Value(entry.Value)} at {entry.Partition}:{entry.Offset} (delivery {entry.Count})");

    private static string Deed(Operation operation) => (operation.Kind, operation.Outcome) switch
    {
        (OperationKind.Append, OperationOutcome.Done) when operation.Offset is { } offset =>
            string.Create(
                CultureInfo.InvariantCulture,
                $"append {Value(operation.Values[0])}, acknowledged as offset {offset} of partition {operation.Partition}"),
        (OperationKind.Append, OperationOutcome.Done) => $"append {Value(operation.Values[0])}, acknowledged",
        (OperationKind.Append, OperationOutcome.NotDone) => $"append {Value(operation.Values[0])}, failed",
        (OperationKind.Append, _) => $"append {Value(operation.Values[0])}, outcome unknown",
        (OperationKind.Read, OperationOutcome.Done) => string.Create(
            CultureInfo.InvariantCulture,
            $"read partition {operation.Partition} from offset {operation.Offset}: "
                + $"{operation.Values.Count} records{(operation.SaidEnd ? ", then the end" : "")}"),
        (OperationKind.Read, _) => "read without a response",
        (OperationKind.Receive, OperationOutcome.Done) =>
            $"group {operation.Group} received {string.Join(", ", operation.Given.Select(Of))}",
        (OperationKind.Receive, OperationOutcome.Empty) => $"group {operation.Group} got an empty response",
        (OperationKind.Receive, _) =>
            $"group {operation.Group} polled, {(operation.Outcome == OperationOutcome.NotDone ? "failed" : "outcome unknown")}",
        (OperationKind.Settle, _) => $"group {operation.Group} {(operation.IsAcknowledgement ? "acknowledged" : "released")} "
            + $"{Of(operation.Given[0])}, "
            + operation.Outcome switch { OperationOutcome.Done => "done", OperationOutcome.NotDone => "too late", _ => "outcome unknown" },
        (_, OperationOutcome.Done) => $"GET returned {Value(operation.Values[0])}",
        (_, OperationOutcome.Empty) => "GET returned EMPTY",
        (_, OperationOutcome.NotDone) => "GET, failed",
        _ => "GET, outcome unknown",
    };
}
