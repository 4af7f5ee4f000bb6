using System.Globalization;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Text;
using Wetware.Host.Sessions;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// The private folders on a node of detached programs (those that the cluster keeps running). Each is named
/// <c>PROGRAM-INDEX-ACCOUNT-BYTES</c>, in hexadecimal. BYTES is the largest size limit that the folder has ever had, so the names alone say
/// how much disk is reserved. Safe for concurrent use.
/// </summary>
internal sealed class PrivateFolders(string root, long bytesMax)
{
    private readonly Lock _lock = new();

    /// <summary>Reserves disk space for an instance that is not running, and returns its folder.</summary>
    /// <exception cref="WetwareException">The node has no room.</exception>
    public string Open(Slot slot)
    {
        lock (_lock)
        {
            var all = List();
            var old = all.Find(one => one.Program == slot.Program.Id && one.Index == slot.Index);
            var wanted = new Entry(slot.Program.Id, slot.Index, SessionRights.NumberOf(slot.Program.Owner), slot.Program.Spec.FolderBytes);
            if (old?.Bytes >= wanted.Bytes)
            {
                return PathOf(old);
            }

            all = [.. all.Where(one => one != old), wanted];
            if (
                all.Sum(static one => one.Bytes) > bytesMax
                || all.Where(one => one.Account == wanted.Account).Sum(static one => one.Bytes) > bytesMax / 4 * 3
            )
            {
                throw new WetwareException(
                    FailureReason.Exhausted,
                    $"the node has no room for a private folder of {SizeText.Format(wanted.Bytes)} (processes-folder-bytes-max)"
                );
            }

            if (old is null)
            {
                DiskSync.CreateFolder(root);
                DiskSync.CreateFolder(PathOf(wanted));
            }
            else
            {
                DiskSync.Rename(PathOf(old), PathOf(wanted));
            }

            return PathOf(wanted);
        }
    }

    public List<Entry> List() => Directory.Exists(root) ? [.. Directory.GetDirectories(root).Select(Parse).OfType<Entry>()] : [];

    public bool HasFiles(Entry folder)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries(PathOf(folder)).Any();
        }
        catch (DirectoryNotFoundException)
        {
            // The folder was just renamed for a new size, or deleted with its program. Report that it has files, which is the safe answer.
            return true;
        }
    }

    public void Delete(Entry folder) => Directory.Delete(PathOf(folder), recursive: true);

    private static Entry? Parse(string path) =>
        Array.ConvertAll(Path.GetFileName(path).Split('-'), static part =>
            ulong.TryParse(part, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number) ? number : (ulong?)null
        )
            is [{ } program, { } index, { } account, { } bytes]
            ? new(program, (int)index, (uint)account, (long)bytes)
            : null;

    public string PathOf(Entry folder) => Path.Combine(root, $"{folder.Program:x16}-{folder.Index:x}-{folder.Account:x8}-{folder.Bytes:x}");

    public sealed record Entry(ulong Program, int Index, uint Account, long Bytes);
}
