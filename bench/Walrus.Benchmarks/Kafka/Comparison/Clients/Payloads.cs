using System.Text;

namespace Walrus.Benchmarks.Kafka.Comparison.Clients;

/// <summary>Message values. WorkloadClient.java builds them in the same way.</summary>
internal static class Payloads
{
    private const int TextBytes = 1024 * 1024;
    private const int Words = 256;
    private const int WordBytes = 6;

    /// <summary>Returns random words from a small vocabulary. Consecutive slices of it are compressible, but differ.</summary>
    public static byte[] Text(Random random)
    {
        byte[][] words =
        [
            .. Enumerable.Range(0, Words).Select(_ => Encoding.ASCII.GetBytes(random.GetHexString(2 * WordBytes) + " ")),
        ];
        return [.. Enumerable.Range(0, TextBytes / ((2 * WordBytes) + 1)).SelectMany(_ => words[random.Next(Words)])];
    }
}
