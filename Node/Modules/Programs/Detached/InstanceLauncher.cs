using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Modules;
using Wetware.Host.Services.Names;
using Wetware.Host.Services.Processes;
using Wetware.Host.Sessions;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Starts the process for one instance of a detached program, with the current rights of the program's owner. Stores the process in its
/// anchor (a named slot in the node's memory), and registers its name. Safe for concurrent use.
/// </summary>
internal sealed class InstanceLauncher(
    ModuleContext node,
    ProcessTable table,
    BytecodeStore bytecode,
    NameKeeper names,
    PrivateFolders folders
)
{
    private const string FolderPath = "/data";

    /// <summary>Fetches and compiles a program's WebAssembly module, unless it is cached.</summary>
    public async Task<IModule> LoadAsync(StoredProgram program, CancellationToken stop)
    {
        var bytes = await bytecode.FindAsync(program.Spec.Module, readsBlobs: true, stop).ConfigureAwait(false);
        bytecode.Share(program.Spec.Module, bytes);
        return await bytecode
            .Compiler.CompileAsync(program.Spec.Module, bytes, program.Spec.Engine, program.Owner, stop)
            .ConfigureAwait(false);
    }

    /// <exception cref="WetwareException">The owner is missing a right or has exceeded a quota, or the module does not load.</exception>
    public async Task<Run> StartAsync(Slot slot, SlotLock? held, OutputTail output, Action<bool> folderFull, CancellationToken stop)
    {
        var (program, spec) = (slot.Program, slot.Program.Spec);
        var module = await LoadAsync(program, stop).ConfigureAwait(false);
        var owner = await node.Accounts.AdmitOwnerAsync(program.Owner, program.Certificate).WaitAsync(stop).ConfigureAwait(false);
        new Delegator(owner).RequireStart(slot);
        using var anchors = slot.Anchor is null ? null : node.Accounts.OpenSession(owner.Restrict([ServiceNames.Anchors]));
        var path = $"/{node.Peer}/{slot.Anchor}";
        await (anchors is null ? Task.CompletedTask : RequireEmptyAsync(new WetwareSession(anchors).Anchors, path, stop)).ConfigureAwait(
            false
        );

        var folder = spec.FolderBytes > 0 ? folders.Open(slot) : null;
        var tail = new OutputTail();
        var streams = new ProcessStreams(Stream.Null, new TailStream(output, tail), new TailStream(output, tail)) { Tail = tail };
        var process = new ProcessSpec(
            spec.Module,
            module,
            [spec.Module.ToString(), .. spec.Arguments],
            EnvironmentOf(slot, held),
            streams,
            null,
            static _ => default
        )
        {
            Entry = EntryPoint.Of(module, spec.Function, [.. spec.Arguments]),
            Folders = folder is null
                ? []
                : [new Preopen(FolderPath, folder, Writable: true) { Quota = new(folder, spec.FolderBytes, folderFull) }],
        };
        stop.ThrowIfCancellationRequested();
        var run = held is { IsHeld: false }
            ? throw new WetwareException(FailureReason.Conflict, "its lock is lost")
            : Start(program, owner, process);
        try
        {
            using var reference = new RemoteProcess(
                Protocol.Wire.Process.Client.Serve(new ProcessServer(table, run.Process)),
                run.Process.Pid,
                spec.Module
            );
            return
                anchors is null
                || await new WetwareSession(anchors).Anchors.StoreAsync(path, reference, overwrite: false, stop).ConfigureAwait(false)
                ? run
                : throw Occupied(path);
        }
        catch
        {
            await run.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Registers a process under its instance's name in the registry of processes, if the program's owner may write that name.
    /// </summary>
    public Task NameAsync(Slot slot, Run run, SlotLock? held) =>
        run.Owner.Allows(ServiceNames.Names, GrantText.Write, $"{StoredProgram.NameEnvironment}/{slot.Name}")
            ? names.TakeOverAsync(StoredProgram.NameEnvironment, slot.Name, new(node.Server, run.Process.Pid), () =>
                held?.IsHeld != false && !run.Process.Completion.IsCompleted
            )
            : Task.CompletedTask;

    /// <summary>
    /// Waits up to a second for the anchor to be empty, because the previous run's value is removed only a moment after that run ends.
    /// </summary>
    private static async Task RequireEmptyAsync(AnchorClient anchors, string path, CancellationToken stop)
    {
        var retry = new Retry(Limits.BackoffMin) { Timeout = TimeSpan.FromSeconds(1) };
        do
        {
            using var value = await anchors.LoadAsync(path, stop).ConfigureAwait(false);
            if (value.Kind == AnchorKind.Empty)
            {
                return;
            }
        } while (await retry.TryAgainAsync(stop).ConfigureAwait(false));

        throw Occupied(path);
    }

    private static WetwareException Occupied(string path) => new(FailureReason.Conflict, $"{path} already has a value");

    private Run Start(StoredProgram program, SessionRights owner, ProcessSpec process)
    {
        // Grants of services that the owner has lost are left out. If none remains, the program gets no session, because an empty list of
        // grants would mean all rights.
        string[] grants = [.. program.Spec.Grants.Where(text => text == GrantText.All || owner.Includes(text.Split('.', '=')[0]))];
        var rights = owner.Restrict(grants);
        var session = grants.Length > 0 ? node.Accounts.OpenSession(rights) : null;
        var group = new ProcessGroup(
            ProcessTable.Root,
            new SessionBudget(rights)
            {
                IsDetached = true,
                Limits = rights.Programs.And(SessionGrant.Parse(program.SessionLimits).Programs),
            }
        );
        process = process with
        {
            Session = session is null ? null : HeldSession.WithoutExecutor(session.Wire),
            HasExecutor = session is { Wire.Executor.Capability.IsNull: false },
            NewExecutor = new ExecutorServer(table, bytecode, group).NewExecutor,
        };
        try
        {
            return new(table, table.Start(process, group), owner, session);
        }
        catch
        {
            process.Dispose();
            session?.Dispose();
            throw;
        }
    }

    private Dictionary<string, string> EnvironmentOf(Slot slot, SlotLock? held) =>
        new(slot.Program.Spec.Environment, StringComparer.Ordinal)
        {
            ["WW_PROGRAM"] = slot.Program.Name,
            ["WW_NODE"] = NodeName.Of(node.Peer),
            ["WW_INSTANCE"] = $"{slot.Index}",
            ["WW_FENCING_TOKEN"] = $"{held?.FencingToken ?? 0}",
        };

    /// <summary>A started process. Disposing it kills the process, and waits for its end.</summary>
    public sealed class Run(ProcessTable table, GuestProcess process, SessionRights owner, HeldSession? session) : IAsyncDisposable
    {
        public GuestProcess Process => process;

        public SessionRights Owner => owner;

        public async ValueTask DisposeAsync()
        {
            table.Kill(process);
            await process.Completion.ConfigureAwait(false);
            session?.Dispose();
        }
    }
}
