using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Log;

/// <summary>Helpers for the tests and the fuzzer of the log.</summary>
internal static class Logs
{
    public static readonly LogIdentity Identity = new(7, new(3), 0xfeed);

    public static readonly LogOptions Small = new()
    {
        Identity = Identity,
        SegmentBytes = 64 * 512,
        SectorBytes = 512,
        CacheBytes = 256,
    };

    public static Entry Entry(ulong term, ulong index, int bytes = 16) =>
        new(new(term), new(index), EntryType.Normal, Payload(term, index, bytes));

    public static byte[] Payload(ulong term, ulong index, int bytes)
    {
        var payload = new byte[bytes];
        new Prng((term << 32) ^ index).Fill(payload);
        return payload;
    }

    public static void Append(this GroupLog group, ulong term, ulong from, ulong to, int bytes = 16)
    {
        for (var index = from; index <= to; index++)
        {
            group.Append([Entry(term, index, bytes)]);
        }
    }

    /// <summary>Returns the names of the segment files, the oldest first.</summary>
    public static string[] Segments(SimulatedDisk disk) => [.. disk.List().Where(static name => FileNames.TrySegment(name, out _))];

    public static uint SaltOf(string segment) =>
        SegmentHeader.Salt(FileNames.TrySegment(segment, out var number) ? number : 0, Identity.Incarnation);

    /// <summary>Finds bytes in the newest segment that has them.</summary>
    public static (string Name, int At) Find(SimulatedDisk disk, ReadOnlyMemory<byte> bytes) =>
        Segments(disk).Select(name => (name, At: disk.Contents(name).AsSpan().IndexOf(bytes.Span))).Last(static found => found.At >= 0);

    /// <summary>
    /// Zeroes a batch (the records of one write). Returns false if it is not found, or is the first of its segment, which has the link to
    /// the previous segment.
    /// </summary>
    public static bool TryLose(SimulatedDisk disk, ulong batch)
    {
        foreach (var name in Enumerable.Reverse(Segments(disk)))
        {
            var bytes = disk.Contents(name);
            for (var at = 0; at < bytes.Length; at += Small.SectorBytes)
            {
                if (FrameHeader.TryRead(bytes.AsSpan(at), SaltOf(name), out var frame) && frame.Sequence == batch)
                {
                    var hasLink = frame.Start == Small.SectorBytes;
                    Array.Clear(bytes, frame.Start, hasLink ? 0 : at + frame.Length - frame.Start);
                    disk.Replace(name, bytes);
                    return !hasLink;
                }
            }
        }

        return false;
    }

    /// <summary>The term and the payload length of each readable entry. Checks that the payload is the appended one.</summary>
    public static List<(ulong Index, ulong Term, int Bytes)> Dump(GroupLog group)
    {
        var buffer = new EntryBuffer();
        var dump = new List<(ulong, ulong, int)>();
        for (var index = group.FirstIndex; index <= group.LastIndex; index = index.Next)
        {
            buffer.Clear();
            if (group.Entries(index, index.Next, 0, buffer) != LogRead.Ok)
            {
                break;
            }

            var entry = buffer[0];
            if (
                buffer.Count != 1
                || entry.Index != index
                || !entry.Data.Span.SequenceEqual(Payload(entry.Term.Value, index.Value, entry.Data.Length))
                || group.Term(index, out var term) != LogRead.Ok
                || term != entry.Term
            )
            {
                throw new InvalidOperationException($"entry {index} of group {group.Id} is not the one that was appended");
            }

            dump.Add((index.Value, entry.Term.Value, entry.Data.Length));
        }

        return dump;
    }
}
