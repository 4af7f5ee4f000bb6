using Wetware.Core;

namespace Wetware.Fuzz.Processes;

/// <summary>Damages the files of a stopped node, as a bad disk does.</summary>
internal static class DiskDamage
{
    private const int SectorBytes = 512;

    /// <summary>Flips a bit, or fills a sector with garbage or zeros, in up to three used places of the log's folder.</summary>
    /// <returns>What was damaged.</returns>
    public static string Apply(string dataFolder, ref Prng random)
    {
        var files = new DirectoryInfo(Path.Combine(dataFolder, "log")).GetFiles().Where(static file => file.Length > 0).ToList();
        // Most data is in segments, so they are hit more often.
        files =
        [
            .. files.Concat(files.Where(static file => file.Extension == ".log")).OrderBy(static file => file.Name, StringComparer.Ordinal),
        ];
        var places = new string[random.Between(1, 3)];
        for (var i = 0; i < places.Length; i++)
        {
            var file = files[(int)random.Below((ulong)files.Count)];
            var bytes = File.ReadAllBytes(file.FullName);
            var near = (int)random.Below((ulong)Math.Max(1, bytes.AsSpan().LastIndexOfAnyExcept((byte)0)));
            var start = (near + Math.Max(0, bytes.AsSpan(near).IndexOfAnyExcept((byte)0))) / SectorBytes * SectorBytes;
            var sector = bytes.AsSpan(start, Math.Min(SectorBytes, bytes.Length - start));
            places[i] = $"{Spoil(sector, ref random)} at {start} of {file.Name}";
            using var handle = File.OpenHandle(file.FullName, access: FileAccess.Write);
            RandomAccess.Write(handle, sector, start);
        }

        return string.Join(", ", places);
    }

    private static string Spoil(Span<byte> sector, ref Prng random)
    {
        switch (random.Below(3))
        {
            case 0:
                sector[(int)random.Below((ulong)sector.Length)] ^= (byte)(1 << random.Between(0, 7));
                return "a bit";
            case 1:
                random.Fill(sector);
                return "garbage";
            default:
                sector.Clear();
                return "zeros";
        }
    }
}
