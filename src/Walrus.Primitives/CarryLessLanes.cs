using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using ArmAes = System.Runtime.Intrinsics.Arm.Aes;

namespace Walrus;

/// <summary>
/// Speeds up CRC-32C by splitting the input into three equal parts (lanes), whose checksums the CPU computes in parallel. Carry-less
/// multiplication then combines the three checksums.
/// </summary>
/// <remarks>
/// To combine them, a part's checksum is advanced past the n bytes that follow it, which multiplies it by x^(8n) modulo the CRC polynomial.
/// The table of multipliers holds x^(8n - 33), because the bit-reflected product adds one power of x and the reduction adds 32. See V.
/// Gopal et al., "Fast CRC Computation for iSCSI Polynomial Using CRC32 Instruction", Intel 2011.
/// </remarks>
internal static class CarryLessLanes
{
    public const int Count = 3;

    /// <summary>
    /// The maximum length, in 64-bit words, of each of the three input parts that are checksummed in parallel. Short parts defeat the
    /// hardware prefetcher and are up to three times slower on uncached data.
    /// </summary>
    public const int WordsMax = 4_096;

    /// <summary>The smallest input for which checksumming three parts in parallel is faster than one sequential pass.</summary>
    public const int BytesMin = 144;

    /// <summary>Multipliers for combining partial checksums. Element n advances a CRC past n following 64-bit words.</summary>
    private static readonly uint[] Factors = MakeFactors();

    /// <summary>True if the CPU has CRC-32C and carry-less multiply instructions.</summary>
    public static bool IsSupported =>
        (Sse42.X64.IsSupported && Pclmulqdq.IsSupported) || (System.Runtime.Intrinsics.Arm.Crc32.Arm64.IsSupported && ArmAes.IsSupported);

    /// <summary>
    /// Returns the CRC state after processing 3 * <paramref name="words"/> 64-bit words that start at <paramref name="at"/>.
    /// <paramref name="words"/> must be from 1 to <see cref="WordsMax"/>.
    /// </summary>
    /// <remarks>
    /// Fully optimized from the first call, because the JIT's profiling tier would update a counter on each loop iteration.
    /// </remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static uint Append(uint state, ref byte at, int words)
    {
        int laneBytes = words * sizeof(ulong);
        ref byte second = ref Unsafe.Add(ref at, laneBytes);
        ref byte third = ref Unsafe.Add(ref second, laneBytes);
        (ulong a, ulong b, ulong c) = (state, 0, 0);

        // Native AOT detects the instruction at run time. BitOperations would repeat that check for every word.
        if (Sse42.X64.IsSupported)
        {
            for (nint i = 0; i < laneBytes; i += sizeof(ulong))
            {
                a = Sse42.X64.Crc32(a, Crc32C.Word(ref Unsafe.Add(ref at, i)));
                b = Sse42.X64.Crc32(b, Crc32C.Word(ref Unsafe.Add(ref second, i)));
                c = Sse42.X64.Crc32(c, Crc32C.Word(ref Unsafe.Add(ref third, i)));
            }
        }
        else
        {
            for (nint i = 0; i < laneBytes; i += sizeof(ulong))
            {
                a = BitOperations.Crc32C((uint)a, Crc32C.Word(ref Unsafe.Add(ref at, i)));
                b = BitOperations.Crc32C((uint)b, Crc32C.Word(ref Unsafe.Add(ref second, i)));
                c = BitOperations.Crc32C((uint)c, Crc32C.Word(ref Unsafe.Add(ref third, i)));
            }
        }

        ulong moved = Multiply((uint)a, Factors[2 * words]) ^ Multiply((uint)b, Factors[words]);
        return BitOperations.Crc32C(0, moved) ^ (uint)c;
    }

    private static ulong Multiply(uint left, uint right)
    {
        if (Pclmulqdq.IsSupported)
        {
            return Pclmulqdq.CarrylessMultiply(Vector128.CreateScalar((ulong)left), Vector128.CreateScalar((ulong)right), 0).ToScalar();
        }

        return ArmAes.PolynomialMultiplyWideningLower(Vector64.CreateScalar((ulong)left), Vector64.CreateScalar((ulong)right)).ToScalar();
    }

    private static uint[] MakeFactors()
    {
        var factors = new uint[(2 * WordsMax) + 1];
        factors[1] = 1; // The multiplier for one word (8 bytes) is x^(64 - 33) = x^31, which is 1 in bit-reflected form.
        for (int words = 2; words < factors.Length; words++)
        {
            factors[words] = BitOperations.Crc32C(factors[words - 1], 0UL); // Appending a zero word multiplies the CRC by x^64.
        }

        return factors;
    }
}
