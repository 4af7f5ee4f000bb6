using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Makes and loads segments of each size, from new and from used files. Each must be durable, and blank after its header.
/// </summary>
internal sealed class SegmentTrial(ulong seed)
{
    private const int Sector = 512;
    private const int Piece = 1 << 20;

    private readonly SimulatedDisk _disk = new(seed) { IsPrompt = true };
    private Prng _random = new(seed);

    public void Run()
    {
        var full =
            seed % 4 == 1 ? Piece + (16 * Sector)
            : seed % 4 == 2 ? Piece
            : 128 * Sector;
        var (files, sizes) = (
            new WatchedDisk(_disk, seed),
            new SegmentSizes(Logs.Small with { SegmentBytes = full, StartsSmall = true }) { Format = SegmentSizes.FormatMin }
        );
        var (maker, loader) = (new SegmentMaker(files, Logs.Identity, sizes, Sector), new SegmentLoader(files));
        _disk.Replace("spare", _random.Bytes(full));
        maker.Reuse("spare", isWanted: true);
        foreach (var (i, bytes) in ((int[])[full / 16, full / 4, full, full]).Index())
        {
            var (number, steps, isForBulk, isReused) = ((ulong)i + 1, _disk.Steps, _random.Chance(0.5), i == 2);
            maker.Start(number, bytes, isForBulk);
            using var segment = maker.Take(number, bytes);
            var content = loader.Load(segment.File, number, bytes, out _);
            Unless(files.IsSynced(segment.Name) && segment.File.Length == bytes && SegmentHeader.ReadSize(content) == bytes % full);
            UnlessLive(!content.AsSpan(Sector).ContainsAnyExcept((byte)0) && files.IsLinked("spare", null) == (i < 2));
            UnlessLive(_disk.Steps - steps == (isReused ? 7 : 6) + (bytes > Piece && (isReused || !isForBulk) ? 1 : 0));
            Load(loader, segment, content);
        }

        foreach (var sectors in (int[])[112, 128, 136, 144])
        {
            var other = new SegmentSizes(Logs.Small with { SegmentBytes = sectors * Sector });
            Unless(Enumerable.Range(1, 32).All(part => other.IsSmall(other.Full / part) == (sectors is 128 or 144 && part is 4 or 16)));
        }

        UnlessLive(
            sizes.AtOpen(full / 4, full - 1) == full / 4 && sizes.AtOpen(full / 4, full) == full && sizes.After(full / 16, full) == full
        );
    }

    private static void Load(SegmentLoader loader, Segment segment, byte[] content)
    {
        content[^1] = 1;
        segment.File.WriteAt([1], content.Length - 1);
        Unless(loader.Load(segment.File, segment.Number, content.Length, out var zeros).AsSpan().SequenceEqual(content));
        Unless(!content.AsSpan(content.Length - zeros).ContainsAnyExcept((byte)0));
        loader.Start(segment.File, segment.Number, content.Length, content.Length);
        var buffer = loader.Take();
        Unless(buffer.AsSpan().StartsWith(content));
        loader.Return(buffer);
        loader.Start(segment.File, segment.Number, content.Length, content.Length);
        UnlessLive(loader.Take() == buffer);
        loader.Return(buffer);
        Unless(Throws<ShortReadException>(() => loader.Load(segment.File, segment.Number, content.Length + 1, out _)));
        Unless(Throws<ShortReadException>(() => loader.Peek(segment.File, segment.Number, content.Length + 1)));
    }
}
