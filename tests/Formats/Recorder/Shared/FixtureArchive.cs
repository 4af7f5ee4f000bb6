using System.Formats.Tar;
using System.IO.Compression;

namespace Wetware.Formats;

/// <summary>A folder as a Brotli-compressed tar file. Log segments and large payloads are mostly zeros, so it is small.</summary>
internal static class FixtureArchive
{
    public static void Pack(string folder, string archive)
    {
        using var file = File.Create(archive);
        using var packed = new BrotliStream(file, new BrotliCompressionOptions { Quality = 6 });
        TarFile.CreateFromDirectory(folder, packed, includeBaseDirectory: false);
    }

    /// <summary>Writes sparse files that only their owner can read.</summary>
    public static void Unpack(string archive, string folder)
    {
        using var packed = new BrotliStream(File.OpenRead(archive), CompressionMode.Decompress);
        using var tar = new TarReader(packed);
        var block = new byte[1 << 16];
        while (tar.GetNextEntry() is { } entry)
        {
            if (entry.EntryType == TarEntryType.Directory)
            {
                continue;
            }

            var path = Path.Combine(folder, entry.Name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);
            RandomAccess.SetLength(file, entry.Length);
            for (var at = 0L; at < entry.Length; at += block.Length)
            {
                var part = block.AsSpan(0, (int)Math.Min(block.Length, entry.Length - at));
                entry.DataStream!.ReadExactly(part);
                if (part.ContainsAnyExcept((byte)0))
                {
                    RandomAccess.Write(file, part, at);
                }
            }

            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }
        }
    }
}
