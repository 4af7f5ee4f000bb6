using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Raft.Driver.Replicas;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Raft.Driver;

/// <summary>Runs a <see cref="Recovery"/> on real files. It has no peers, so it sends nothing.</summary>
internal sealed class MemberRecovery(IStateMachine machine, ReplicaSettings settings, ErrorLog errors) : IReplicaHost
{
    DateTimeOffset IReplicaHost.Now => TimeProvider.System.GetUtcNow();

    long IReplicaHost.TimerTicks => 0;

    /// <param name="source">An export, or the folder of a stopped member. It is not changed.</param>
    /// <param name="folder">The folder of the new group's member.</param>
    /// <exception cref="WetwareException">The source or the folder cannot be used.</exception>
    public void Run(string source, string folder)
    {
        if (!Path.Exists(source))
        {
            throw new WetwareException(FailureReason.NotFound, $"cannot recover from {source}: there is no such file or folder");
        }

        var seed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        Recovery.Found(machine, () => Load(source), MemberLoop.OpenFolder(folder), settings, this, seed);
    }

    void IReplicaHost.Send(string address, ReadOnlySpan<byte> frame) => Invariant.Fail("a recovery has no peers");

    void IReplicaHost.Flush() { }

    void IReplicaHost.Warn(WetwareException trouble) => errors.Warn(trouble);

    void IReplicaHost.Wake() { }

    private ulong Load(string source)
    {
        try
        {
            if (!Directory.Exists(source))
            {
                return ExportFile.Load(source, machine);
            }

            using var files = new OverlayFileSystem(source);
            return Recovery.Replay(machine, files, settings, this);
        }
        catch (StorageException refusal) when (refusal.InnerException is LostFolderException { InnerException: { } damage })
        {
            throw new StorageException($"cannot recover from {source}: {damage.Message}", damage);
        }
        catch (Exception failure) when (failure is LogException or IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new StorageException($"cannot recover from {source}: {failure.Message}", failure);
        }
    }
}
