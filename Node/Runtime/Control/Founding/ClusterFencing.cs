using Microsoft.Extensions.Logging;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Storage;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// Makes a node refuse clients once 'ww recover' has replaced its cluster by a new one, because writes to the old cluster would be lost.
/// The node records this in its data folder, because the recovered cluster may be unreachable later.
/// </summary>
internal sealed class ClusterFencing(RaftGroup group, DataFolder folder, ILogger logger)
{
    private readonly SmallFile _file = new(folder, "superseded");
    private bool _isBegun;

    private string Cluster => Lineage.Text(group.Directory.History);

    /// <summary>Resumes refusing clients after a restart, if the file says so and the log still belongs to the replaced cluster.</summary>
    public void Resume()
    {
        Invariant.Check(!_isBegun);
        if (_file.ReadText()?.TrimEnd('\n').Split('\n') is [var cluster, var advice] && cluster == Cluster)
        {
            Refuse(advice);
        }
    }

    /// <summary>
    /// Starts refusing clients, and records that in the file. Called repeatedly while gossip shows a node of the recovered cluster.
    /// </summary>
    public void Begin(string advice)
    {
        Invariant.Check(advice.Length > 0 && group.Directory.History != 0);
        if (_isBegun)
        {
            return;
        }

        Refuse(advice);
        try
        {
            _file.Write($"{Cluster}\n{advice}\n");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Log.ClusterAdvice(logger, $"{_file.FullPath}: {StorageFault.Explain(failure)}");
        }
    }

    private void Refuse(string advice)
    {
        _isBegun = true;
        group.Supersede($"{advice}. Until then it refuses commands and reads");
        Log.Superseded(logger, group.Refusal!.Message, _file.FullPath);
    }
}
