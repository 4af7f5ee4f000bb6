using Microsoft.Extensions.Logging;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Consensus;

/// <summary>Keeps the <see cref="FolderStamp"/> of the node's log current, away from the Raft loop.</summary>
internal sealed class StampKeeper
{
    /// <summary>The saves that follow a change of a group. The marks change up to an election timeout later.</summary>
    private const int RoundsAfterChange = 3;

    /// <summary>The least time between two saves. Each takes two syncs.</summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger;
    private bool _isFailing;

    public StampKeeper(WriteAheadLog log, string folder, ILogger logger)
    {
        _logger = logger;
        Stamp = FolderStamp.Open(new DiskFileSystem(folder), log.Groups.Select(static group => group.Id));
        if (Stamp.IsCopy)
        {
            Log.FolderIsCopy(logger);
        }
    }

    public FolderStamp Stamp { get; }

    public async Task RunAsync(RaftLoop loop, CancellationToken stop)
    {
        // The start does not wait for this save. Until it has ended, the former stamp shows the same evidence.
        await Task.Run(() => Save(loop), stop).ConfigureAwait(false);
        while (!loop.Ended.IsCompleted)
        {
            var changed = loop.Groups.Changed;
            for (var round = 0; round < RoundsAfterChange; round++)
            {
                await loop.Jobs.Pulse.NextAsync(s_interval, stop).ConfigureAwait(false);
                Save(loop);
            }

            // Nobody sends marks to a single voter, so an idle one need not wake.
            if (loop.Groups.All is [{ Topology.Voters.Length: <= 1 }])
            {
                await changed.WaitAsync(stop).ConfigureAwait(false);
            }
        }
    }

    private void Save(RaftLoop loop)
    {
        Exception? failure;
        try
        {
            failure = Stamp.Save();
        }
        catch (IOException fatal)
        {
            // The loop ends, as after a failed write of the log.
            _ = loop.Post(
                new RaftEvent(RaftEventKind.Call, GroupInfo.First) { Subject = (Action)(() => throw new IOException(fatal.Message, fatal)) }
            );
            return;
        }

        if (failure is not null && !_isFailing)
        {
            Log.StampNotSaved(_logger, failure.Message);
        }

        _isFailing = failure is not null;
    }
}
