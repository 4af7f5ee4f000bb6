using Microsoft.Extensions.Logging;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Storage;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// Makes a node refuse clients once another cluster continues in the place of its own: one from 'ww recover', or an older one at the
/// same address. The node records this in its data folder, because the other cluster may be unreachable later.
/// </summary>
internal sealed class ClusterFencing(RaftGroup group, DataFolder folder, ILogger logger)
{
    private readonly SmallFile _file = new(folder, "superseded");

    public bool IsBegun { get; private set; }

    private string Cluster => Lineage.Text(group.Directory.History);

    /// <summary>Resumes refusing clients after a restart, if the file says so and the log still belongs to the replaced cluster.</summary>
    public void Resume()
    {
        Invariant.Check(!IsBegun);
        if (_file.ReadText()?.TrimEnd('\n').Split('\n') is [var cluster, var advice] && cluster == Cluster)
        {
            Refuse(advice);
        }
    }

    /// <summary>
    /// Starts refusing clients, and records that in the file. Further calls have no effect.
    /// </summary>
    public void Begin(string advice)
    {
        Invariant.Check(advice.Length > 0 && group.Directory.History != 0);
        if (IsBegun)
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
        IsBegun = true;
        group.Supersede($"{advice}. Until then it refuses commands and reads");
        Log.Superseded(logger, group.Refusal!.Message, _file.FullPath);
    }
}
