using System.Diagnostics.Metrics;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Control.Changes;
using Wetware.Host.Modules;
using Wetware.Host.Services.Detached;
using Wetware.Host.Services.Names;
using Wetware.Host.Services.Processes;
using Wetware.Host.Sessions;
using Wetware.Host.Startup.Telemetry;
using Wetware.Protocol.Changes;

namespace Wetware.Host.Services;

/// <summary>
/// The programs module on one node: it runs WebAssembly programs, and keeps the names of their processes. No WebAssembly engine is loaded
/// until it is needed.
/// </summary>
internal sealed class NodePrograms : ModuleInstance, IDependents
{
    private static readonly Instrument s_running = Gauges.OfModule<NodePrograms>(
        "wetware.program.active",
        "{program}",
        "Programs that run on the node.",
        static programs => programs.Count
    );

    private readonly Lazy<ProcessTable> _table;
    private readonly Lazy<BytecodeStore> _bytecode;
    private readonly Lazy<NameBook> _names;
    private readonly Lazy<NameKeeper> _keeper;
    private readonly Lazy<DetachedPrograms> _detached;
    private readonly PrivateFolders _folders;
    private readonly Lazy<ProgramDependents> _dependents;
    private readonly AttachedProcesses _attached;
    private readonly ModuleContext _node;

    public NodePrograms(ProcessOptions options, ModuleContext node)
    {
        Invariant.Check(s_running.IsObservable);
        Options = options.Within(node.Options.Budget);
        _table = new(() => new(Options, node.Logger, node.Jobs) { PeerMemory = node.PeerMemory, Server = node.Server });
        _bytecode = new(() => new(Options, node.Logger, Table.Shares) { ReadBlob = node.Blobs.Exchange.ReadAllAsync });
        _names = new(() => new(node.OpenKeys(ServiceNames.Names)));
        _keeper = new(() => new(_names.Value, Table, node.Hosts));
        _detached = new(AssembleDetached);
        _folders = new(Path.Combine(node.DataFolder, ProgramStore.Service), Options.FolderBytesMax);
        _dependents = new(() => new(node, new(node, _folders)));
        _attached = new(node, _table);
        _node = node;
        node.Blobs.ProgramHeld += root => Bytecode.Prepare(root);
    }

    public override string Name => "programs";

    public ProcessOptions Options { get; }

    public ProcessTable Table => _table.Value;

    public BytecodeStore Bytecode => _bytecode.Value;

    /// <summary>How many programs run.</summary>
    public int Count => _table.IsValueCreated ? Table.Count : 0;

    public override IEnumerable<Counter<long>> RareCounters => [Processes.Metrics.OutputsLost];

    public override IEnumerable<ISessionService> CreateServices() =>
        [
            new ProcessesService(_table, () => Bytecode, _node.Jobs.Guard),
            new LazyService(ServiceNames.Names, session => new NamesServer(_names.Value, _keeper.Value, session.Rights)),
            new LazyService(ServiceNames.Detach, session => new ProgramServer(_node, _detached, new(session.Rights))),
        ];

    public override async Task RunAsync(WetwareSession session, CancellationToken stopping)
    {
        var watching = _node.WatchKeyAsync(ProgramStore.Service, ProgramStore.Version, () => _detached.Value.Supervisor.Wake(), stopping);
        await _node.SuperviseAsync("detached programs", watching, stopping).ConfigureAwait(false);
        await Task.Delay(Timeout.Infinite, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_detached.IsValueCreated)
        {
            await _detached.Value.Supervisor.DisposeAsync().ConfigureAwait(false);
        }

        // The table is closed even if no program has run, so that none can start from now on.
        await Table.DisposeAsync().ConfigureAwait(false);
    }

    public async Task<IEnumerable<Effect>> AssessAsync(NodeLoss loss, CancellationToken stop)
    {
        var both = await Task.WhenAll(_dependents.Value.AssessAsync(loss, stop), _attached.AssessAsync(loss, stop)).ConfigureAwait(false);
        return both.SelectMany(static effects => effects);
    }

    public Task<IEnumerable<Effect>> AssessAsync(AccessChange change, CancellationToken stop) =>
        _dependents.Value.AssessAsync(change, stop);

    public Task DrainAsync(PeerId node, CancellationToken stop) => _dependents.Value.DrainAsync(node, stop);

    public override async ValueTask DisposeAsync()
    {
        await _keeper.Value.DisposeAsync().ConfigureAwait(false);
        await Table.DisposeAsync().ConfigureAwait(false);
        await base.DisposeAsync().ConfigureAwait(false);
    }

    private DetachedPrograms AssembleDetached()
    {
        var store = new ProgramStore(_node.OpenKeys(ProgramStore.Service), new(_node.Hosts, _node.Time), _node.Hosts);
        var launcher = new InstanceLauncher(_node, Table, Bytecode, _keeper.Value, _folders);
        var admin = new ProgramAdmin(_node, store, new(_node, store, Bytecode), _names.Value, Options.FolderBytesMax);
        return new(store, admin, new(_node, store, launcher, _folders), new(_node, _folders), _attached);
    }
}
