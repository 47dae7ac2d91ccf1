namespace Walrus;

/// <summary>Suggests corrections for mistyped commands and settings.</summary>
internal static class NearestWord
{
    /// <summary>The maximum edit distance of a suggestion.</summary>
    private const int EditsMax = 2;

    /// <summary>
    /// Returns the candidate that is closest to <paramref name="word"/> by case-insensitive edit distance, or null if none is close enough.
    /// </summary>
    public static string? Find(string word, IEnumerable<string> words)
    {
        string? nearest = null;
        int fewest = EditsMax + 1;
        foreach (string candidate in words)
        {
            // Short words allow fewer edits.
            int allowed = Math.Min(EditsMax, candidate.Length / 2);
            int edits = Edits(word, candidate);
            if (edits <= allowed && edits < fewest)
            {
                fewest = edits;
                nearest = candidate;
            }
        }

        return nearest;
    }

    /// <summary>
    /// Returns the restricted Damerau-Levenshtein distance: the number of insertions, deletions, substitutions and swaps of adjacent
    /// characters that turn one word into the other.
    /// </summary>
    public static int Edits(string left, string right)
    {
        // The distance is at least the difference in length. Returning early avoids allocating a large table for very long input.
        if (Math.Abs(left.Length - right.Length) > EditsMax)
        {
            return EditsMax + 1;
        }

        int[,] rows = new int[left.Length + 1, right.Length + 1];
        for (int i = 0; i <= left.Length; i++)
        {
            rows[i, 0] = i;
        }

        for (int j = 0; j <= right.Length; j++)
        {
            rows[0, j] = j;
        }

        for (int i = 1; i <= left.Length; i++)
        {
            for (int j = 1; j <= right.Length; j++)
            {
                int change = Same(left[i - 1], right[j - 1]) ? 0 : 1;
                int edits = Math.Min(Math.Min(rows[i - 1, j] + 1, rows[i, j - 1] + 1), rows[i - 1, j - 1] + change);
                if (i > 1 && j > 1 && Same(left[i - 1], right[j - 2]) && Same(left[i - 2], right[j - 1]))
                {
                    edits = Math.Min(edits, rows[i - 2, j - 2] + 1);
                }

                rows[i, j] = edits;
            }
        }

        return rows[left.Length, right.Length];
    }

    private static bool Same(char left, char right) => char.ToUpperInvariant(left) == char.ToUpperInvariant(right);
}
