using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Host.Backup;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Backup;
using Wetware.Host.Control.Changes;
using Wetware.Host.Control.Placement;
using Wetware.Host.Platform.Storage;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;

namespace Wetware.Host;

/// <summary>
/// Creates a new cluster from the data of one node, when so many voters are lost permanently that the old cluster can never elect a leader.
/// Works on the data folder of a stopped node. The old log is kept next to the new one.
/// </summary>
/// <remarks>
/// The node becomes a new member, of a cluster with a new identity. Raft messages to its old node id are ignored. Old members that return
/// with their old data are not admitted.
/// </remarks>
public sealed class ClusterRecovery : IDisposable
{
    /// <summary>The name of the new log's folder until it is complete.</summary>
    private const string Begun = ".recovering";

    private readonly DataFolder _folder;
    private readonly string _namespace;
    private readonly WriteAheadLog _log;
    private readonly OfflineCluster _groups = new();
    private readonly List<ClusterRecovery> _others = [];
    private readonly List<SurvivingFolder> _survivors = [];

    /// <summary>The groups that were loaded from this folder.</summary>
    private readonly List<OfflineGroup> _own = [];

    private ClusterRecovery(DataFolder folder, PeerId peer, string ns)
    {
        _folder = folder;
        Peer = peer;
        _namespace = ns;
        _log = ConsensusStore.Open(folder.LogFolder, peer, ns, NullLogger.Instance, allowsMissingTail: true);
    }

    /// <summary>The peer that owns the folder.</summary>
    public PeerId Peer { get; }

    /// <summary>The voters, according to the folder's log.</summary>
    public IReadOnlyList<NodeId> Voters { get; private set; } = [];

    /// <summary>The index of the last entry of group 1 that the new cluster keeps.</summary>
    public LogIndex Last { get; private set; }

    /// <summary>The highest index that is known to be committed. Later entries may never have been acknowledged.</summary>
    public LogIndex Committed { get; private set; }

    /// <summary>
    /// The number of entries of group 1 that are lost to damage: the first entry that cannot be applied, and all entries after it.
    /// </summary>
    public ulong Damaged { get; private set; }

    /// <summary>The folder with the old log; null before <see cref="Run()"/>.</summary>
    public string? KeptFolder { get; private set; }

    /// <summary>The number of Raft groups, including group 1.</summary>
    public int Groups => _groups.Count;

    /// <summary>The placement groups (shards) of which there is no intact replica. They will be empty.</summary>
    public IReadOnlyList<GroupId> Missing => _groups.Missing;

    /// <summary>
    /// The queues with damaged messages, and the number of such messages in each. The new cluster will not have these messages.
    /// </summary>
    public IEnumerable<KeyValuePair<string, ulong>> LostMessages => _groups.LostMessages;

    /// <summary>The keys whose values are damaged. The new cluster will not have these keys.</summary>
    public IEnumerable<(GroupId Group, string Key)> LostKeys => _groups.LostKeys;

    /// <summary>
    /// The damaged log entries that are applied without their messages and values, although the rest of each entry may be damaged too.
    /// </summary>
    public IEnumerable<(GroupId Group, LogIndex Index)> DoubtfulEntries => _groups.Unproven;

    /// <summary>Reads a data folder completely. Changes nothing.</summary>
    /// <param name="dataFolder">The data folder of a stopped node.</param>
    /// <param name="identityFile">The file of the node's key; null for the one in the data folder.</param>
    /// <param name="ns">Name of the cluster.</param>
    /// <exception cref="StorageException">There is nothing to recover, another process uses the folder, or it cannot be read.</exception>
    public static ClusterRecovery Open(string dataFolder, string? identityFile, string ns)
    {
        if (!Directory.Exists(Path.Combine(dataFolder, "log")))
        {
            throw new StorageException($"data folder {Path.GetFullPath(dataFolder)}: it contains no log to recover");
        }

        var folder = DataFolder.Open(dataFolder);
        ClusterRecovery? recovery = null;
        try
        {
            using var key = IdentityFile.Load(identityFile ?? folder.IdentityFile, isOfNode: true);
            recovery = new ClusterRecovery(folder, key.Peer, ns);
            recovery.Read();
            return recovery;
        }
        catch
        {
            ((IDisposable?)recovery ?? folder).Dispose();
            throw;
        }
    }

    /// <summary>
    /// Adds the data of another surviving node. Each group is taken from that node if this one has no replica of it, or an older one.
    /// </summary>
    /// <param name="dataFolder">The data folder of that node, or a copy of it, with its key.</param>
    /// <exception cref="StorageException">It cannot be read, or is from another cluster.</exception>
    public void Include(string dataFolder)
    {
        var other = Open(dataFolder, identityFile: null, _namespace);
        _others.Add(other);
        if (other._groups.First.Members.History != _groups.First.Members.History)
        {
            throw new StorageException($"data folder {other._folder.FullPath}: it is from another cluster, or from before a recovery");
        }

        var first = _groups.First;
        _survivors.AddRange(other._survivors);
        _groups.TakeFrom(other._groups);
        if (_groups.First != first)
        {
            Last = other.Last;
            Committed = other.Committed;
            Damaged = other.Damaged;
            Voters = other.Voters;
        }
    }

    /// <summary>Says where each folder ends, and what the recovery would lose. Changes nothing.</summary>
    public Assessment Assess()
    {
        return new([
            .. RecoveryEffects.OfFolders(_survivors),
            .. RecoveryEffects.OfDamage(this),
            .. Access.SecurityGuard.MayHaveRules(_folder) ? [RecoveryEffects.OfAccess] : Array.Empty<Effect>(),
            .. RecoveryEffects.OfBlobs(_groups.First, _survivors),
            .. OfflineEffects.OfPrograms(_groups.First, _survivors),
        ]);
    }

    /// <summary>Writes the new log, and puts it in the place of the old one.</summary>
    /// <exception cref="StorageException">The disk has too little room, or has failed. The old log keeps its content, and nothing else is left.</exception>
    /// <exception cref="WetwareException">The most up-to-date folder belongs to a removed member. Nothing has changed.</exception>
    public void Run() => Run(force: false);

    /// <inheritdoc cref="Run()"/>
    /// <param name="force">Confirms the critical effects of <see cref="Assess"/>.</param>
    public void Run(bool force)
    {
        if (!force && new Assessment(RecoveryEffects.OfFolders(_survivors)) is { IsDangerous: true } assessment)
        {
            throw new WetwareException(FailureReason.Conflict, Refusal.Of(assessment, "--force, or with force: true in C#"));
        }

        var log = _folder.LogFolder;
        Remove(log + Begun);
        Remove(log + ConsensusStore.Recovered);
        RequireRoom();
        try
        {
            using var fresh = ConsensusStore.OpenSuccessor(_log, log + Begun, Peer, _namespace, NullLogger.Instance);
            var former = _groups.First.Members.Members.FirstOrDefault(member => member.Peer == Peer);
            var self = new MemberInfo(MemberInfo.NodeOf(Peer, fresh.Identity.Incarnation), Peer, former?.Addresses ?? [], Votes: true);
            _groups.Continue(fresh, self, _groups.First.Members, progress: null);
        }
        catch (Exception failure)
        {
            Remove(log + Begun);
            if (failure is DiskFullException)
            {
                throw new StorageException($"{failure.Message}; nothing was changed", failure);
            }

            throw;
        }

        _log.Dispose();
        KeptFolder = log + ".before-" + DateTime.UtcNow.ToString("yyyyMMddTHHmmssZ", CultureInfo.InvariantCulture);
        DiskSync.Rename(log + Begun, log + ConsensusStore.Recovered);
        DiskSync.Rename(log, KeptFolder);
        ConsensusStore.FinishRecovery(log);
        _folder.SaveAlone(DateTimeOffset.UtcNow);
    }

    /// <summary>Releases the data folder.</summary>
    public void Dispose()
    {
        _groups.Dispose();
        _others.ForEach(static other => other.Dispose());
        if (KeptFolder is null)
        {
            _log.Dispose();
        }

        _folder.Dispose();
    }

    /// <summary>
    /// Checks that the new log fits beside the old one. It shares the files of the messages and large values in this folder, so only the
    /// rest of the state needs room.
    /// </summary>
    /// <exception cref="StorageException">It does not fit. The message says what is needed.</exception>
    internal void RequireRoom()
    {
        // The remains of an interrupted recovery hide the free space. Run checks again when it has removed them.
        if (Directory.Exists(_folder.LogFolder + Begun) || Directory.Exists(_folder.LogFolder + ConsensusStore.Recovered))
        {
            return;
        }

        var all = _groups.All.Values;
        var shared = all.Intersect(_own).Sum(static group => Math.Max(0, group.State.SharedBytes - group.State.DiskUse.UnwrittenBytes));
        var copied = all.Sum(static group => group.State.Bytes) - shared + ConsensusStore.UnsharableBytes(_log, shared);
        OfflineRoom.Require(_folder, copied, "the recovery");
    }

    private static void Remove(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private void Read()
    {
        var stored = _log.Group(GroupInfo.First);
        ConsensusStore.RequireSnapshot(stored, _folder.LogFolder);
        if (stored.LatestSnapshot is null)
        {
            throw new StorageException(
                $"log {_folder.LogFolder}: this node was never a member of a cluster, so there is nothing to recover"
            );
        }

        var payloads = PayloadFiles.Beside(_log, WetwareOptions.Default.PayloadCacheBytes, NullLogger.Instance);
        var replicas = _log.Groups.Where(static group => !VacantStorage.IsVacant(group) && !group.LacksSnapshot).ToArray();
        foreach (var replica in replicas)
        {
            try
            {
                _groups.Add(replica.Id, OfflineGroup.Load(_log, replica, payloads with { Sharers = () => replicas.Length }));
            }
            catch (Exception failure) when (replica != stored && ConsensusStore.DamageIn(failure) is not null)
            {
                // The group counts as missing, unless another folder has it.
            }
        }

        _own.AddRange(_groups.All.Values);
        Last = _groups.First.Last;
        Voters = _groups.First.Voters;
        Committed = stored.HardState.Commit < Last ? stored.HardState.Commit : Last;
        Damaged = stored.StoredLast > Last ? stored.StoredLast - Last : 0;
        _survivors.Add(SurvivingFolder.Of(_folder.FullPath, Peer, _groups));
        Invariant.Check(Committed <= Last);
    }
}
