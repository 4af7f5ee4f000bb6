using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Modules;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Processes;
using Wetware.Host.Sessions;
using Wetware.Protocol.Blobs;
using Wetware.Protocol.Queues;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Checks and pins the modules of detached programs. Invariant: the module of each stored program is pinned, because a program is stored
/// only if the pin is unchanged, and a pin ends only if the programs are. Safe for concurrent use.
/// </summary>
internal sealed class ProgramModules(ModuleContext node, ProgramStore store, BytecodeStore bytecode)
{
    /// <summary>Returns the bytes and the blob id of a module that can run as specified.</summary>
    /// <exception cref="WetwareException">It is not found, or does not load.</exception>
    public async Task<(byte[] Bytes, Cid Id)> CheckAsync(
        ProgramSpec spec,
        byte[] given,
        bool readsBlobs,
        PeerId account,
        CancellationToken stop
    )
    {
        var bytes =
            given.Length > 0 || spec.Module.IsNone ? given : await bytecode.FindAsync(spec.Module, readsBlobs, stop).ConfigureAwait(false);
        using var content = new MemoryStream(bytes, writable: false);
        var id = (
            await BlobTree.WriteAsync(content, ContentHash.Sha256, static (_, _) => Task.CompletedTask, stop).ConfigureAwait(false)
        ).Cid;
        var module = await bytecode.Compiler.CompileAsync(id, bytes, spec.Engine, account, stop).ConfigureAwait(false);
        _ = EntryPoint.Of(module, spec.Function, [.. spec.Arguments]);

        using var wasi = new WasiProcess(new WasiOptions());
        var offered = wasi.Define(new Imports());
        if (
            module.Imports.FirstOrDefault(one => one.Module != ProcessSpec.SocketModule && offered.Find(one.Module, one.Name) is null) is
            ({ } from, var name, _)
        )
        {
            throw new WetwareException(
                FailureReason.Invalid,
                ProcessEnd.Printable($"the module was rejected: it imports {from}.{name}, which no node provides")
            );
        }

        // The seventh byte is the layer, which is 1 for a component.
        return spec.FolderBytes > 0 && bytes[6] != 0
            ? throw new WetwareException(
                FailureReason.Unsupported,
                "a component cannot have a private folder, because its writes cannot be limited"
            )
            : (bytes, id);
    }

    /// <summary>Returns the condition that the module is still pinned; null if it has been released at once.</summary>
    public async Task<QueueOperation?> PinAsync(byte[] bytes, CancellationToken stop)
    {
        using var session = node.Accounts.OpenSession(new(Pin.Programs, SessionGrant.Of(ServiceNames.Blobs), "this node"));
        using var blobs = new ProgramBlobs(session);
        try
        {
            return (
                await node
                    .Blobs.Pins.FindModuleAsync(await blobs.PutAsync(bytes, Limits.ModuleReplicas, stop).ConfigureAwait(false))
                    .ConfigureAwait(false)
            )?.Expect;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
        {
            return null;
        }
    }

    /// <summary>Ends the pins that no program needs. The next call finds those that this one misses.</summary>
    public async Task ReleaseUnusedAsync(CancellationToken stop)
    {
        var unchanged = store.Expect(ProgramStore.Version, await store.VersionAsync().ConfigureAwait(false));
        var used = (await store.ListAsync().ConfigureAwait(false)).Select(static program => program.Spec.Module).ToHashSet();
        foreach (var pin in await node.Blobs.Pins.ListAsync().ConfigureAwait(false))
        {
            if (
                pin.IsModule
                && !used.Contains(pin.Cid)
                && await node.Blobs.Pins.FindModuleAsync(pin.Cid).ConfigureAwait(false) is var (expect, release)
            )
            {
                await store.Keys.CommitAsync([unchanged, expect, release], stop).ConfigureAwait(false);
            }
        }
    }
}
