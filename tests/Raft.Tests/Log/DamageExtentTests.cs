using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>Damage and its repair affect exactly the batches and entries that they must.</summary>
public sealed class DamageExtentTests
{
    private const int BatchBytes = 2 * 512;

    private readonly SimulatedDisk _disk = new(1) { IsPrompt = true };
    private readonly string _name = FileNames.Segment(1);

    /// <summary>
    /// The batches are 5 to 8: "." is intact, "r" has a damaged record, and "x" is gone. The argument "first" is the batch that the scan
    /// expects first; 0 if it is unknown.
    /// </summary>
    [Theory]
    [InlineData("....", 0, "")]
    [InlineData("r...", 0, "")]
    [InlineData("r..r", 5, "")]
    [InlineData("r...", 3, "3-4")]
    [InlineData("x...", 0, "1-5")]
    [InlineData("x.x.", 5, "5-5 7-7")]
    [InlineData(".xxr", 5, "6-7")]
    [InlineData(".xxx", 5, "6-8")]
    public void A_hole_names_its_first_and_last_batch(string batches, ulong first, string expected)
    {
        var (bytes, holes) = (new byte[Logs.Small.SegmentBytes], new Holes());
        foreach (var (i, state) in batches.Index().Where(one => one.Item != 'x'))
        {
            var at = 512 + (i * BatchBytes);
            WriteBatch(bytes, at, new() { Type = RecordType.Entry, Batch = 5 + (uint)i });
            bytes[at] ^= (byte)(state == 'r' ? 1 : 0);
        }

        new SegmentScanner(bytes, 1, SegmentHeader.Salt(1, Logs.Identity.Incarnation), 512, first, isLast: false, holes).Run(9);
        Assert.Equal(expected, string.Join(' ', holes.Ranges));
    }

    [Theory]
    [InlineData(5, 1, 512, 1)]
    [InlineData(6, 1, 512, 2)]
    [InlineData(4, 1, 512, 0)]
    [InlineData(5, 2, 512, 0)]
    [InlineData(5, 1, 513, 0)]
    public void A_stray_frame_proves_a_loss_only_if_its_batch_can_be_here(ulong sequence, ulong number, int bytes, ulong lost)
    {
        var segment = new byte[8 * 512];
        new FrameHeader
        {
            Sequence = sequence,
            Segment = number,
            Start = 7 * 512,
            RecordBytes = bytes,
            Count = 1,
        }.Write(segment.AsSpan(1024, FrameHeader.LengthOf(1)), 1);
        Assert.Equal(lost, new SegmentScanner(segment, 1, 1, 512, 5, isLast: true, new Holes()).Run(0).LostBatches);
    }

    [Theory]
    [InlineData(0, 64 * 512, true)]
    [InlineData(0, 65 * 512, false)]
    [InlineData(0, 513, false)]
    [InlineData(1, 512, false)]
    public void A_link_leads_to_a_sector_of_an_earlier_segment(ulong previous, ulong end, bool opens)
    {
        Open().Dispose();
        Edit(bytes => WriteBatch(bytes, 512, new LinkRecord(previous, end, 0).ToHeader(1)));
        Assert.Equal(opens, !TrialFailure.Throws<LogFormatException>(() => Open().Dispose()));
    }

    [Theory]
    [InlineData(1, 1, 1, 16, true)]
    [InlineData(2, 1, 1, 16, false)]
    [InlineData(1, 2, 1, 16, false)]
    [InlineData(1, 1, 2, 16, false)]
    [InlineData(1, 1, 1, 8, false)]
    public void An_intact_record_of_another_entry_is_not_read(ulong group, ulong term, ulong index, int length, bool isRead)
    {
        Fill();
        using var log = Open();
        var record = new byte[RecordHeader.Padded(length)];
        new RecordHeader
        {
            Type = RecordType.Entry,
            Group = new(group),
            Term = new(term),
            Index = new(index),
            Length = length,
        }.Write(record, new byte[length], SegmentHeader.Salt(1, Logs.Identity.Incarnation));
        using var file = _disk.Open(_name);
        file.WriteAt(record, BatchOf(1));
        Assert.Equal(isRead, log.Group(new(1)).ReadStored(new(1)) is not null);
    }

    [Theory]
    [InlineData(1, 1, false, 4)]
    [InlineData(3, 1, false, 4)]
    [InlineData(3, 2, false, 3)]
    [InlineData(1, 1, true, 2)]
    public void Entries_behind_a_damaged_one_stay_if_it_returns_with_its_term(ulong index, ulong term, bool losesThird, ulong last)
    {
        Fill();
        _disk.CorruptAt(_name, BatchOf(index) + RecordHeader.Bytes);
        Edit(bytes => Array.Clear(bytes, BatchOf(3), losesThird ? BatchBytes : 0));
        using (var log = Open())
        {
            var group = log.Group(new(1));
            Assert.Equal((index - 1, 4UL), (group.LastIndex.Value, group.DurableIndex.Value));
            group.DoubtBehindLost();
            group.Append(term, index, index);
            log.Commit();
            Assert.Equal(last, group.LastIndex.Value);
        }

        using var again = Open();
        Assert.Equal(last, Logs.Dump(again.Group(new(1)))[^1].Index);
    }

    private static int BatchOf(ulong index) => 512 + ((int)index * BatchBytes);

    private static void WriteBatch(byte[] bytes, int at, RecordHeader record)
    {
        using var segment = new Segment(1, new SimulatedDisk(1).Create("any", 0), Logs.Identity.Incarnation);
        var buffer = new BatchBuffer(512);
        buffer.Open(segment, at, record.Batch);
        buffer.Add(record, default);
        buffer.Seal();
        buffer[buffer.Batches[0]].CopyTo(bytes.AsSpan(at));
    }

    private WriteAheadLog Open() => WriteAheadLog.Open(_disk, Logs.Small);

    /// <summary>Group 1 gets four entries in a batch each, and commits two. The last batch, which a start repeats, is another group's.</summary>
    private void Fill()
    {
        using var log = Open();
        for (var index = 1UL; index <= 4; index++)
        {
            log.Group(new(1)).Append(1, index, index);
            log.Group(new(1)).SetHardState(new(new(1), default, new(Math.Min(index, 2))));
            log.Commit();
        }

        log.Group(new(2)).Append(1, 1, 1);
        log.Commit();
    }

    private void Edit(Action<byte[]> change)
    {
        var bytes = _disk.Contents(_name);
        change(bytes);
        _disk.Replace(_name, bytes);
    }

    private sealed class Holes : IRecordSink
    {
        public List<string> Ranges { get; } = [];

        public void OnRecord(ulong sequence, in RecordHeader header, int offset, ReadOnlySpan<byte> payload, bool isIntact) =>
            Assert.Equal(header.Batch, sequence);

        public void OnHole(ulong firstSequence, ulong lastSequence) => Ranges.Add($"{firstSequence}-{lastSequence}");
    }
}
