using System.Buffers;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Raft.Driver.Wire;
using Wetware.Testing;

namespace Wetware.Raft.Tests.Driver;

public class FrameTests
{
    [Fact]
    public void The_bytes_of_version_1_stay_as_they_are()
    {
        var entry = new byte[EntryHeader.Bytes + 1];
        new EntryHeader(RequestKind.Command, Run: 0x11, Sequence: 0x12).Write(entry);
        entry[^1] = 0xFF;
        var output = new Frame(FrameKind.Message, Group: 1, From: new(2), To: new(3)).Begin(new());
        MessageCodec.Write(
            output,
            new()
            {
                Type = MessageType.MsgApp,
                From = new(2),
                Term = new(5),
                LogTerm = new(4),
                Index = new(6),
                Commit = new(7),
                RejectHint = new(8),
                Context = 9,
                Entries = new[] { new Entry(new(5), new(7), EntryType.Normal, entry) },
            }
        );
        var body =
            $"02{N(1)}{N(2)}{N(3)}" + $"0300{N(2)}{N(5)}{N(4)}{N(6)}{N(7)}{N(8)}{N(9)}" + $"{N(5)}0012000000" + $"01{N(0x11)}{N(0x12)}FF";
        var checksum = Convert.ToHexString(BitConverter.GetBytes(Crc32C.Of(Convert.FromHexString(body))));
        Assert.Equal($"72000000{checksum}{body}", Convert.ToHexString(Frame.Seal(output)));
        Assert.Equal("WW-RAFT\u0002"u8, Preamble.Frames);

        static string N(int number) => $"{number:X2}00000000000000";
    }

    [Fact]
    public void A_changed_bit_or_a_cut_frame_is_refused_and_changes_nothing() =>
        Property.Check(
            Gen.Choose(0, int.MaxValue),
            seed =>
            {
                var group = new SimGroup(new((ulong)seed, SnapshotEntries: 3));
                var random = new Prng((ulong)seed);
                HashSet<FrameKind> kinds = [];
                group.Network.Watch = (to, frame) =>
                {
                    var replica = group.Hosts.Single(host => host.Address == to).Replica!;
                    var header = Frame.Open(frame, out _);
                    kinds.Add(header.Kind);
                    var flipped = frame.ToArray();
                    flipped[random.Between(sizeof(int), frame.Length - 1)] ^= (byte)(1 << random.Between(0, 7));
                    Assert.Throws<InvalidDataException>(() => replica.Receive(flipped));

                    // A frame with a right checksum that lacks its last byte. A follower need not read the proposals in one.
                    var cut = frame[..^1];
                    BitConverter.TryWriteBytes(cut.AsSpan(sizeof(int)), Crc32C.Of(cut.AsSpan(Frame.PrefixBytes)));
                    if (header.Kind != FrameKind.Proposals || replica.IsLeader)
                    {
                        Assert.Throws<InvalidDataException>(() => replica.Receive(cut));
                    }
                };
                group.Run(30, load: 0.4);
                group.Network.Watch = null;
                group.Settle();
                group.Judge();
                Assert.Equal(Enum.GetValues<FrameKind>().Except([FrameKind.Defeat]), kinds.Order());
            },
            cases: 3
        );

    [Fact]
    public void A_stream_splits_into_the_same_frames_wherever_it_is_cut()
    {
        var frame = Frame.Seal(new Frame(FrameKind.Fetch, 1, new(2), new(3)).Begin(new())).ToArray();
        byte[] stream = [.. Preamble.Frames, .. frame, .. frame];
        for (var length = 0; length <= stream.Length; length++)
        {
            var input = new ReadOnlySequence<byte>(stream, 0, length);
            var count = 0;
            Assert.Equal(length >= Preamble.Frames.Length, Preamble.TrySkip(ref input));
            while (length >= Preamble.Frames.Length && Frame.TrySplit(ref input, out var next))
            {
                Assert.Equal(frame, next.ToArray());
                count++;
            }

            Assert.Equal(Math.Max(0, length - Preamble.Frames.Length) / frame.Length, count);
        }
    }
}
