using Wetware.Host.Modules;
using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Deletes what removed programs and instances leave behind: their private folders on this node, and the replicated keys with the
/// instances' states.
/// </summary>
internal sealed class ProgramSweeper : IAsyncDisposable
{
    private readonly ModuleContext _node;
    private readonly ProgramStore _store;
    private readonly PrivateFolders _folders;
    private readonly Func<ulong, bool> _runs;
    private readonly BackgroundJob _job;

    public ProgramSweeper(ModuleContext node, ProgramStore store, PrivateFolders folders, Func<ulong, bool> runs)
    {
        _node = node;
        _store = store;
        _folders = folders;
        _runs = runs;
        _job = new("removed programs", Limits.Upkeep, SweepAsync, node.Jobs);
    }

    public void Wake() => _job.Wake();

    public ValueTask DisposeAsync() => _job.DisposeAsync();

    private async Task<bool> SweepAsync(CancellationToken stop)
    {
        // The programs are read last. Otherwise, the folder or state of a program created in between would look abandoned.
        var folders = _folders.List();
        var survey = await _store.SurveyAsync(_node.RoutingTable).ConfigureAwait(false);
        var programs = await _store.ListAsync().ConfigureAwait(false);
        folders.RemoveAll(folder => programs.Exists(program => program.Id == folder.Program));
        foreach (var folder in folders.Where(folder => !stop.IsCancellationRequested && !_runs(folder.Program)))
        {
            _folders.Delete(folder);
        }

        // The state of a finished instance is kept even while its node is away. Without it, the instance would run again when the node
        // returns.
        var wanted = programs.SelectMany(survey.SlotsOf).Select(static slot => slot.StateKey).ToHashSet(StringComparer.Ordinal);
        var abandoned = survey
            .States.Where(one =>
                !wanted.Contains(one.Key)
                && !(one.Value.State.IsFinished && programs.Exists(program => program.Revision == one.Value.State.Revision))
            )
            .ToList();
        if (_node.Status.IsLeader)
        {
            await Task.WhenAll(abandoned.Select(one => _store.DeleteAsync(one.Key, one.Value.Revision, stop))).ConfigureAwait(false);
        }

        return folders.Count + abandoned.Count > 0 || programs.Exists(static program => program is { Spec.Count: 0, Node.IsNone: true });
    }
}
