using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Host.Control.Members;

/// <summary>Keeps the latest backup open, so that a client can continue after an interruption. Safe for concurrent use.</summary>
internal sealed class KeptBackup : IDisposable
{
    private readonly Lock _gate = new();
    private readonly ITimer _expiry;
    private BackupCopy? _kept;
    private bool _isDisposed;

    public KeptBackup(Guard guard, TimeProvider time) => _expiry = guard.CreateTimer(time, () => Keep(null));

    /// <summary>Keeps a reference to a backup, and releases the one that was kept before.</summary>
    public void Keep(BackupCopy? backup)
    {
        lock (_gate)
        {
            _kept?.Dispose();
            _kept = _isDisposed ? null : backup?.AddRef();
            Renew(backup?.Id ?? 0);
        }
    }

    /// <summary>Returns a new reference to the backup with this id; null if it is not kept.</summary>
    public BackupCopy? Find(ulong id)
    {
        Invariant.Check(id != 0);
        lock (_gate)
        {
            return _kept?.Id == id ? _kept.AddRef() : null;
        }
    }

    /// <summary>Restarts the expiry timer. Called when a backup is read.</summary>
    public void Renew(ulong id)
    {
        lock (_gate)
        {
            if (_kept?.Id == id)
            {
                _expiry.Change(Consensus.Limits.BackupKept, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>
    /// Releases the backup with this id, if it is the kept one. Called when its client has finished reading it, or a read has failed.
    /// </summary>
    public void Forget(ulong id)
    {
        lock (_gate)
        {
            if (_kept?.Id == id)
            {
                Keep(null);
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Keep(null);
            _expiry.Dispose();
        }
    }
}
