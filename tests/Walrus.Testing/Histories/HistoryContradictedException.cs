namespace Walrus.Testing.Histories;

/// <summary>A history violates a guarantee. The message describes the violation, and names the file with the whole history.</summary>
public sealed class HistoryContradictedException : Exception
{
    private const int Told = 3;

    private HistoryContradictedException(string message, IReadOnlyList<Contradiction> contradictions)
        : base(message) => Contradictions = contradictions;

    /// <summary>All contradictions that were found.</summary>
    public IReadOnlyList<Contradiction> Contradictions { get; }

    /// <summary>Checks a history. If it is not linearizable, saves it permanently in the temporary folder, and throws.</summary>
    /// <exception cref="HistoryContradictedException">The history is not linearizable.</exception>
    public static void ThrowIfContradicted(History history)
    {
        IReadOnlyList<Contradiction> contradictions = HistoryChecker.Check(history);
        if (contradictions.Count == 0)
        {
            return;
        }

        string path = Path.Combine(Directory.CreateTempSubdirectory("walrus-history-").FullName, $"{history.Topic}.jsonl");
        HistoryFile.Write(path, history);
        string more = contradictions.Count > Told ? $"\n(and {contradictions.Count - Told} more)" : "";
        throw new HistoryContradictedException(
            $"The history of topic {history.Topic} ({history.Operations.Count} operations) is not linearizable:\n"
                + $"{string.Join('\n', contradictions.Take(Told).Select(each => each.Words))}{more}\nThe whole history: {path}",
            contradictions);
    }
}
