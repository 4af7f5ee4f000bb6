using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// The cluster level (version of the replicated behaviour and data format) that a release must support to open a data folder. It is stored
/// as the format number of the log, which older releases refuse. Safe for concurrent use.
/// </summary>
internal sealed class FolderLevel
{
    /// <summary>The log's format number is the level plus this offset: level 1 has format 3.</summary>
    private const int FormatOffset = 2;

    private readonly Lock _lock = new();
    private readonly WriteAheadLog _log;
    private readonly LevelGate _gate;

    /// <exception cref="UnsupportedLevelException">The folder requires a level that this release does not support.</exception>
    public FolderLevel(WriteAheadLog log, LevelGate gate)
    {
        _log = log;
        _gate = gate;
        Require(log.Format - FormatOffset);
        gate.Level = log.Format - FormatOffset;
    }

    public Release Release => _gate.Own;

    public int Level => _gate.Level;

    /// <summary>Raises the format number of a log that is about to receive a state of the given level.</summary>
    public static void Mark(WriteAheadLog log, int level) => log.RaiseFormat(level + FormatOffset);

    /// <summary>
    /// Raises the level that the folder requires. Releases below it can then neither open the folder nor log in as nodes. Returns when that
    /// is durable.
    /// </summary>
    /// <exception cref="UnsupportedLevelException">This release does not support the level.</exception>
    /// <exception cref="IOException">The disk has failed.</exception>
    public void Raise(int level)
    {
        Require(level);
        lock (_lock)
        {
            Mark(_log, level);
            _gate.Level = Math.Max(Level, level);
            Invariant.Check(Level == _log.Format - FormatOffset);
        }
    }

    /// <summary>
    /// Calls <see cref="StoredMetadata.Repair"/> under the lock. Without the lock, the repair could write the old format number while the
    /// level is being raised.
    /// </summary>
    public bool Repair(StoredMetadata piece)
    {
        lock (_lock)
        {
            return piece.Repair();
        }
    }

    private void Require(int level)
    {
        if (level > Release.LevelMax)
        {
            throw new UnsupportedLevelException(level, Release);
        }
    }
}
