using System.Runtime.InteropServices;

namespace Walrus.Testing.Faults;

/// <summary>Overwrites rented memory before it is returned, as its next user would. That exposes a use after release.</summary>
/// <param name="lent">The parts to overwrite. No other code may write to them.</param>
/// <param name="giveBack">Returns the memory.</param>
public sealed class SpoiledMemory(IEnumerable<ReadOnlyMemory<byte>> lent, Action giveBack) : IDisposable
{
    /// <summary>The byte that overwrites the memory.</summary>
    public const byte Spoil = (byte)'~';

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (ReadOnlyMemory<byte> part in lent)
        {
            MemoryMarshal.AsMemory(part).Span.Fill(Spoil);
        }

        giveBack();
    }
}
