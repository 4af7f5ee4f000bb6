using System.Runtime.InteropServices;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

public sealed class FormatEdgeTests
{
    [Fact]
    public void A_record_is_intact_only_as_a_whole_and_in_its_own_segment()
    {
        var (bytes, salt) = (new byte[RecordHeader.Padded(64)], SegmentHeader.Salt(1, 1));
        new RecordHeader { Type = RecordType.Entry, Length = 64 }.Write(bytes, Logs.Payload(1, 1, 64), salt);
        Assert.Equal(
            [bytes.Length],
            Enumerable.Range(0, bytes.Length + 1).Where(length => RecordHeader.IsIntact(bytes.AsSpan(0, length), salt))
        );
        Assert.False(RecordHeader.IsIntact(bytes, SegmentHeader.Salt(2, 1)) || RecordHeader.IsIntact(bytes, SegmentHeader.Salt(1, 2)));
    }

    [Fact]
    public void A_slot_keeps_each_field_and_its_checksum_covers_those_in_use()
    {
        for (var flags = 0; flags < 8; flags++)
        {
            var (sector, lost) = (new byte[512], (ulong)flags / 4);
            var slot = new StateSlot
            {
                Group = new(1),
                Sequence = 2,
                Batch = 3,
                OldestSegment = 4,
                HardState = new(new(5), new(6), new(7)) { LostUpTo = new(10 * lost), LostIn = new(11 * lost) },
                Offset = new(8),
                OffsetTerm = new(9),
                IsHardStateUnknown = (flags & 1) != 0,
                IsTailUncertain = (flags & 2) != 0,
            };
            Array.Fill(sector, byte.MaxValue);
            slot.Write(sector, 1);
            Assert.False(sector.AsSpan(StateSlot.Bytes).ContainsAnyExcept((byte)0));
            for (var at = 0; at <= StateSlot.Bytes; at++)
            {
                sector[at] ^= 1;
                Assert.Equal(at >= 88 + (16 * (int)lost), StateSlot.TryRead(sector, 1, out var read) && read == slot);
                sector[at] ^= 1;
            }
        }
    }

    /// <summary>
    /// The frame (the trailer that ends a batch) has a valid checksum. It is in the third sector of segment 1, where batch 5 is expected.
    /// </summary>
    [Theory]
    [InlineData(5, 1, 512, 0, 96, true)]
    [InlineData(4, 1, 512, 0, 96, false)]
    [InlineData(5, 2, 512, 0, 96, false)]
    [InlineData(5, 1, 0, 512, 608, false)]
    [InlineData(5, 1, 1024, 0, 96, false)]
    [InlineData(5, 1, 512, 8, 96, false)]
    [InlineData(5, 1, 512, -8, 88, false)]
    public void A_frame_stands_in_only_for_the_batch_of_its_place(
        ulong sequence,
        ulong number,
        int start,
        int payload,
        int bytes,
        bool counts
    )
    {
        var segment = new byte[8 * 512];
        var frame = segment.AsSpan(1024, FrameHeader.LengthOf(1));
        MemoryMarshal.Write(frame[FrameHeader.Bytes..], new RecordHeader { Type = RecordType.Entry, Length = payload });
        new FrameHeader
        {
            Sequence = sequence,
            Segment = number,
            Start = start,
            RecordBytes = bytes,
            Count = 1,
        }.Write(frame, 1);
        Assert.Equal(counts ? 1 : 0, new SegmentScanner(segment, 1, 1, 512, 5, isLast: false, new LinkFinder()).Run(0).Batches);
    }

    [Theory]
    [InlineData(112, false)]
    [InlineData(128, true)]
    [InlineData(136, false)]
    public void A_small_segment_has_at_least_eight_whole_sectors(int sectors, bool canBeSmall) =>
        Assert.Equal(canBeSmall, new SegmentSizes(Logs.Small with { SegmentBytes = sectors * 512 }).IsSmall(sectors * 512 / 16));

    [Fact]
    public unsafe void Buffers_start_at_a_page()
    {
        for (var length = 1; length < 10; length++)
        {
            fixed (byte* start = new AlignedBytes(length).Slice(0, length))
            {
                Assert.Equal(0, (long)start % 4096);
            }
        }
    }

    /// <summary>
    /// The state file has two slots for each group. A digit is a slot with that sequence and term, "-" is blank, and "x" is damaged. An
    /// expected term of -1 means that the file is refused.
    /// </summary>
    [Theory]
    [InlineData("12", 2)]
    [InlineData("32", 3)]
    [InlineData("1x", 1)]
    [InlineData("x2", 2)]
    [InlineData("1", 1)]
    [InlineData("-2", 2)]
    [InlineData("x-", 0)]
    [InlineData("-x", 0)]
    [InlineData("xx", -1)]
    [InlineData("1234", -1)]
    public void The_newer_readable_slot_of_a_groups_only_pair_counts(string slots, int term)
    {
        var (disk, bytes) = (new SimulatedDisk(1), new byte[512 * slots.Length]);
        WriteAheadLog.Open(disk, Logs.Small).Dispose();
        foreach (var (i, slot) in slots.Index().Where(one => one.Item != '-'))
        {
            var number = (ulong)(slot - '0');
            new StateSlot
            {
                Group = new(1),
                Sequence = number,
                HardState = new(new(number), default, default),
            }.Write(bytes.AsSpan(512 * i, 512), slot == 'x' ? 0 : StateSlot.Salt(Logs.Identity.Incarnation));
        }

        disk.Replace(FileNames.State, bytes);
        if (term < 0)
        {
            Assert.Throws<LogFormatException>(() => WriteAheadLog.Open(disk, Logs.Small));
            return;
        }

        using var log = WriteAheadLog.Open(disk, Logs.Small);
        Assert.Equal((ulong)term, log.Group(new(1)).HardState.Term.Value);
        Assert.Equal(slots is "1x" or "x2" ? 1 : 0, log.Recovery.DamagedSlots);
    }
}
