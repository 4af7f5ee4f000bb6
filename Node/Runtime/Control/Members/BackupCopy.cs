using Wetware.Core;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>An owned RPC reference to the backup of one Raft group, or of the whole cluster.</summary>
/// <param name="Client">Reads it.</param>
/// <param name="Size">Its size in bytes.</param>
/// <param name="Index">The index of its first group; zero if it is unknown.</param>
/// <param name="Id">A hash of the content of a whole backup; zero for a part.</param>
internal sealed record BackupCopy(Wire.Backup.Client Client, ulong Size, LogIndex Index = default, ulong Id = 0) : IDisposable
{
    /// <summary>Warnings about data that is missing or damaged in the backup.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public BackupCopy AddRef() => this with { Client = Client.AddRef() };

    public void Dispose() => Client.Dispose();
}
