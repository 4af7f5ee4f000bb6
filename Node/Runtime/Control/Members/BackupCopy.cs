using Wetware.Core;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>An owned RPC reference to the backup of one Raft group, or of the whole cluster.</summary>
/// <param name="Client">Reads the backup's bytes.</param>
/// <param name="Size">Its size in bytes.</param>
/// <param name="Index">The log index of the group's snapshot, or of group 1's in a whole backup; zero if it is unknown.</param>
/// <param name="Id">A hash of the content of a whole backup; zero for the backup of one group.</param>
internal sealed record BackupCopy(Wire.Backup.Client Client, ulong Size, LogIndex Index = default, ulong Id = 0) : IDisposable
{
    /// <summary>Warnings about data that is missing or damaged in the backup.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public BackupCopy AddRef() => this with { Client = Client.AddRef() };

    public void Dispose() => Client.Dispose();
}
