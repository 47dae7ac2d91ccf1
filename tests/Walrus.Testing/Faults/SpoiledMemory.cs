using System.Runtime.InteropServices;

namespace Walrus.Testing.Faults;

/// <summary>
/// Memory that is lent until this is disposed. Then it is overwritten before it goes back, as its next user would, so that whoever still
/// looks at it does not see what was there.
/// </summary>
/// <param name="lent">Parts of it that nobody else writes to.</param>
/// <param name="giveBack">What is done after that.</param>
public sealed class SpoiledMemory(IEnumerable<ReadOnlyMemory<byte>> lent, Action giveBack) : IDisposable
{
    /// <summary>What it is overwritten with.</summary>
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
