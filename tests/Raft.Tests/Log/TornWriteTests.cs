using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>A log with sectors of 4,096 bytes, on a disk that writes only 512 at once.</summary>
public sealed class TornWriteTests
{
    private const int BlockBytes = 512;

    private static readonly LogOptions s_options = Logs.Small with { SectorBytes = 4_096, SegmentBytes = 64 * 4_096 };

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(20)]
    public void A_last_write_that_lacks_one_block_is_dropped(int block)
    {
        using var log = Reopen(Logs.Payload(1, 2, 12_000), (bytes, at) =>
            Array.Clear(bytes, (at & -BlockBytes) + (block * BlockBytes), BlockBytes)
        );
        Assert.Equal((1UL, 0L), (log.Group(new(1)).StoredLast.Value, log.Recovery.DamagedRecords));
        Assert.True(log.Recovery.TornBytes > 0);
    }

    [Fact]
    public void A_flipped_bit_beside_a_run_of_zeros_is_damage()
    {
        var payload = Logs.Payload(1, 2, 12_000);
        Array.Clear(payload, 5_000, 3 * BlockBytes);
        using var log = Reopen(payload, static (bytes, at) => bytes[at + 100] ^= 4);
        Assert.Equal((2UL, 0), (log.Group(new(1)).StoredLast.Value, log.Recovery.TornBytes));
    }

    [Fact]
    public void A_block_of_garbage_is_damage()
    {
        using var log = Reopen(Logs.Payload(1, 2, 12_000), static (bytes, at) => Array.Fill(bytes, (byte)7, at + 1_000, BlockBytes));
        Assert.Equal((2UL, 1L), (log.Group(new(1)).StoredLast.Value, log.Recovery.DamagedRecords));
    }

    /// <summary>Writes two batches, and changes the segment, given the offset of the second one's payload.</summary>
    private static WriteAheadLog Reopen(byte[] payload, Action<byte[], int> change)
    {
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        using (var log = WriteAheadLog.Open(disk, s_options))
        {
            log.Group(new(1)).Append(1, 1, 1);
            log.Commit();
            log.Group(new(1)).Append([new(new(1), new(2), EntryType.Normal, payload)]);
            log.Commit();
        }

        var (name, at) = Logs.Find(disk, payload);
        var bytes = disk.Contents(name);
        change(bytes, at);
        disk.Replace(name, bytes);
        return WriteAheadLog.Open(disk, s_options);
    }
}
