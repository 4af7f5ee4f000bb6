using Wetware.Raft.Driver;
using Wetware.Raft.Driver.Replicas;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Driver;

/// <summary>What the driver adds to the log's format. Every later release must read it.</summary>
public class StoredFormatTests
{
    [Fact]
    public void The_roster_of_version_1_is_read_and_written()
    {
        const string Stored =
            "01" + "0700000000000000" + "01000000" + "03000000613A31" + "01000000" + "0900000000000000" + "03000000623A32";
        var roster = Roster.Decode(Convert.FromHexString(Stored));
        Assert.Equal((7UL, "a:1", (new(9), "b:2")), (roster.Group, roster.Wanted.Single(), roster.Seats.Single()));
        Assert.Equal(Stored, Convert.ToHexString(roster.Encode()));
        Assert.Throws<InvalidDataException>(() => Roster.Decode(Convert.FromHexString("02" + Stored[2..])));
    }

    [Fact]
    public void A_folder_is_marked_with_the_driver_and_the_hash_of_its_address()
    {
        var disk = new SimGroup(new(Seed: 1)).Hosts[0].Disk;
        var identity = WriteAheadLog.ReadIdentity(disk);

        // The first eight bytes of the SHA-256 of "m0", little-endian.
        Assert.Equal((0x5757_2D52_4146_5401UL, 0x74A57E0DD23E22E4UL), (identity.Cluster, identity.Node.Value));
        Assert.Equal(MemberAddress.Hash(["a", "b"]), MemberAddress.Hash(["b", "a"]));
    }

    [Fact]
    public void A_machine_that_loads_byte_by_byte_reads_each_chunk_once_and_cannot_hide_damage()
    {
        var disk = new SimulatedDisk(seed: 1);
        using var log = WriteAheadLog.Open(
            disk,
            new()
            {
                Identity = new(1, new(1), 1),
                SegmentBytes = 16 << 10,
                SectorBytes = 512,
            }
        );
        var state = Enumerable.Range(0, LogLimits.SnapshotChunkBytes + 10).Select(i => (byte)(i % 251)).ToArray();
        using var writer = log.Snapshots.Begin(new(1), new(new(1), new(1), ConfState.Empty));
        writer.Write(state);
        using var reader = log.Snapshots.Open(new(1), writer.Complete());
        using var input = new SnapshotInput(reader, start: 3);
        Assert.Equal(3, input.ReadByte());

        disk.Faults = new() { ReadFailChance = 1 };
        Assert.Equal(state[4..^10], state[4..^10].Select(_ => (byte)input.ReadByte()));
        Assert.Same(Assert.Throws<IOException>(() => input.ReadByte()), input.Failure);
    }
}
