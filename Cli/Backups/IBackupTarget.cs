using Wetware.Client;

namespace Wetware.Cli.Backups;

/// <summary>Where a backup is written.</summary>
internal interface IBackupTarget : IDisposable
{
    /// <summary>The backup of which it has a part; zero if there is none.</summary>
    ulong Id { get; }

    /// <summary>Whether another backup can replace that part.</summary>
    bool CanRewind { get; }

    /// <summary>How a user continues after the command has ended.</summary>
    string Advice { get; }

    /// <summary>Starts or continues a backup.</summary>
    /// <returns>The number of its bytes that are already there.</returns>
    long Begin(RemoteBackup backup);

    ValueTask WriteAsync(byte[] piece, CancellationToken cancellationToken);

    /// <summary>Called after the last piece.</summary>
    /// <returns>Whether the backup is known to be stored.</returns>
    bool End(RemoteBackup backup);
}
