using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Membership.Gossip.Wire;

/// <summary>
/// Detects replayed packets by their sequence numbers. It stores the highest number and a bitmap of those shortly below it (as in RFC 4303,
/// section 3.4.3). Numbers below that window count as replays.
/// </summary>
internal struct ReplayWindow
{
    /// <summary>The size of the window. A number that is at least this far below the highest one is rejected.</summary>
    internal const int Width = 1024;

    private ulong _highest;
    private Bits _bits;

    /// <summary>Records a number. Returns false if it is a repetition or too old to tell.</summary>
    internal bool TryTake(ulong number)
    {
        if (number > _highest)
        {
            // The window advances. Clear the bits of the skipped numbers, which may still arrive.
            var steps = Math.Min(number - _highest, Width);
            for (var i = 1UL; i <= steps; i++)
            {
                Clear(_highest + i);
            }

            _highest = number;
            Mark(number);
            Invariant.Check(IsMarked(number));
            return true;
        }

        if (number == 0 || _highest - number >= Width || IsMarked(number))
        {
            return false;
        }

        Mark(number);
        return true;
    }

    private readonly bool IsMarked(ulong number) => ((_bits[(int)(number % Width) / 64] >> (int)(number % 64)) & 1) != 0;

    private void Mark(ulong number) => _bits[(int)(number % Width) / 64] |= 1UL << (int)(number % 64);

    private void Clear(ulong number) => _bits[(int)(number % Width) / 64] &= ~(1UL << (int)(number % 64));

    [InlineArray(Width / 64)]
    private struct Bits
    {
        private ulong _first;
    }
}
