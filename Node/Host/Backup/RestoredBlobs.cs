using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Control.Backup;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Queues.Local;
using Wetware.Host.Sessions;
using Wetware.Raft.Log;

namespace Wetware.Host.Backup;

/// <summary>The blobs of a data folder that is being restored or recovered.</summary>
internal sealed class RestoredBlobs(string dataFolder, long bytesMax)
{
    private const string PinKeys = $"{GrantText.Reserved}{ServiceNames.Blobs}/";

    private readonly BlockFolder _folder = new(Path.Combine(dataFolder, ServiceNames.Blobs), bytesMax);

    /// <summary>Stores the blobs of a backup, and protects them from eviction. They are replicated when other nodes join.</summary>
    /// <exception cref="WetwareException">They do not fit, cannot be written, or are damaged.</exception>
    public void Take(SnapshotReader archive)
    {
        foreach (var (cid, block) in BlobArchiveFormat.Read(archive))
        {
            if (block is null)
            {
                _folder.Hold(cid);
            }
            else if (!_folder.Write(cid, block))
            {
                throw _folder.Full();
            }
        }
    }

    /// <summary>The number of blobs that a state pins, but whose content is not stored.</summary>
    public static int CountMissing(OfflineGroup first, Func<Cid, bool> isHeld) => PinsOf(first.Queues).Count(root => !isHeld(root));

    /// <summary>The roots of the blobs that a state pins. Only that of group 1 has any.</summary>
    public static IEnumerable<Cid> PinsOf(ReplicatedQueues state)
    {
        foreach (var pin in OfflineGroup.List(state, Encoding.UTF8.GetBytes(PinKeys)))
        {
            if (Cid.TryParse(Encoding.UTF8.GetString(pin.Key.Span[PinKeys.Length..]), out var root))
            {
                yield return root;
            }
        }
    }

    public bool Holds(Cid root) => _folder.Holds(root);
}
