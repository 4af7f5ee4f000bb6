using Wetware.Client;

namespace Wetware.Cli.Backups;

/// <summary>Where a backup is written.</summary>
internal interface IBackupTarget : IDisposable
{
    /// <summary>The id of the backup that is partly written to this target; zero if there is none.</summary>
    ulong Id { get; }

    /// <summary>Whether the partly written backup can be discarded, so that another one can be written instead.</summary>
    bool CanRewind { get; }

    /// <summary>Tells the user how to resume an interrupted backup.</summary>
    string Advice { get; }

    /// <summary>Starts or continues a backup.</summary>
    /// <returns>The number of the backup's bytes that this target already has. The copy continues at that offset.</returns>
    long Begin(RemoteBackup backup);

    ValueTask WriteAsync(byte[] piece, CancellationToken cancellationToken);

    /// <summary>Called after the last piece.</summary>
    /// <returns>Whether the backup is known to be stored durably. If so, the node is told that it can release its own copy.</returns>
    bool End(RemoteBackup backup);
}
