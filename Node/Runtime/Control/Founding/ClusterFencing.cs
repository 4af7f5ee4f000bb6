using Microsoft.Extensions.Logging;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Storage;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// Ends the service of a node whose cluster was replaced by 'ww recover'. What clients wrote there would be lost. The node records it in
/// its data folder, because the recovered cluster may be out of reach later.
/// </summary>
internal sealed class ClusterFencing(RaftGroup group, DataFolder folder, ILogger logger)
{
    private readonly SmallFile _file = new(folder, "superseded");
    private bool _isBegun;

    private string Cluster => Lineage.Text(group.Directory.History);

    /// <summary>Continues the refusal of an earlier run, if the log is still that of the same cluster.</summary>
    public void Resume()
    {
        Invariant.Check(!_isBegun);
        if (_file.ReadText()?.TrimEnd('\n').Split('\n') is [var cluster, var advice] && cluster == Cluster)
        {
            Refuse(advice);
        }
    }

    /// <summary>Called while a node of the recovered cluster is known.</summary>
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
