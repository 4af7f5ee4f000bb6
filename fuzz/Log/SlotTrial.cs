using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// The state file has a pair of slots for each group's hard state. This trial makes each slot blank, damaged, older or newer. A start must
/// use the newest intact slot, and overwrite that slot last.
/// </summary>
internal sealed class SlotTrial(ulong seed)
{
    private const int Sector = 512;
    private const int Blank = 0;
    private const int Damaged = -1;

    private Prng _random = new(seed);

    public void Run()
    {
        for (var both = 0; both < 16; both++)
        {
            Open(_random.Between(0, 2), (both / 4) + Damaged, (both % 4) + Damaged);
        }
    }

    // Each slot has another batch, and so another state.
    private static StateSlot SlotOf(int sequence) => new() { Sequence = (ulong)sequence, Batch = (ulong)sequence };

    private byte[] Slot(int sequence)
    {
        var sector = sequence == Damaged ? _random.Bytes(Sector) : new byte[Sector];
        if (sequence > Blank)
        {
            SlotOf(sequence).Write(sector, StateSlot.Salt(seed));
        }

        return sector;
    }

    private void Open(int pair, int first, int second)
    {
        var (disk, slots, newest) = (new SimulatedDisk(seed), new List<(int Pair, StateSlot Slot)>(), Math.Max(first, second));
        var files = new WatchedDisk(disk, seed);
        disk.Replace(FileNames.State, [.. new byte[2 * pair * Sector], .. Slot(first), .. Slot(second)]);
        var isRefused = Throws<LogFormatException>(() =>
        {
            using var state = StateFile.Open(files, Sector, seed, slots);
            state.WriteAgain(slots);
            Unless(state.NewPair() > pair);
        });
        UnlessExactly(!isRefused, newest != Damaged);
        Unless(slots.SequenceEqual(newest > Blank ? [(pair, SlotOf(newest))] : []));
        var order = files.Writes.ConvertAll(write => (write.Offset / Sector) - (2 * pair));
        Unless(newest <= Blank || (order is [1, 0] && first == newest) || (order is [0, 1] && second == newest));
        UnlessLive(newest > Blank || disk.Steps == 0);
    }
}
