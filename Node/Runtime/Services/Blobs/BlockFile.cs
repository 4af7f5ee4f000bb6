using Wetware.Core.Files;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Services.Blobs;

/// <summary>
/// A file of a <see cref="BlockFolder"/>, for code that reads blocks without marking them as recently used in the folder's cache.
/// </summary>
/// <param name="Path">Its path.</param>
/// <param name="Cid">The id of its block.</param>
/// <param name="Bytes">Its length.</param>
internal sealed record BlockFile(string Path, Cid Cid, long Bytes)
{
    /// <summary>The blocks in a folder, which need not exist.</summary>
    public static IEnumerable<BlockFile> List(string folder)
    {
        foreach (var path in Directory.Exists(folder) ? Directory.EnumerateFiles(folder) : [])
        {
            if (new FileInfo(path) is { Exists: true } file && Cid.TryParse(file.Name, out var cid))
            {
                yield return new BlockFile(path, cid, file.Length);
            }
        }
    }

    /// <summary>Whether its content does not match its id. One that was deleted in the meantime is not damaged.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public bool IsDamaged()
    {
        FileCache.Evict(Path);
        try
        {
            using var file = new FileStream(Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using var content = new MemoryStream();
            file.CopyTo(content);
            return !Cid.Identifies(content.GetBuffer().AsSpan(0, (int)content.Length));
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }
}
