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
/// Checks the WebAssembly modules of detached programs, and pins them as blobs, so that the cluster keeps them. Invariant: the module of
/// each stored program is pinned. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A module goes through four states: checked, pinned, used by a stored program, and released. Between the second and the third it looks
/// unused, so two conditional transactions keep the invariant. Let node 1 pin module M for a new program, and read the pin at revision 10.
/// Meanwhile, node 2 reads the list of programs at version 7, and finds no user of M.
/// <para>
/// If node 2 commits first, the pin is gone. Node 1 stores its program only if the pin still has revision 10, so it fails, and pins M
/// again. If node 1 commits first, the list has a new version. Node 2 releases M only if the list still has version 7, so M stays pinned.
/// </para>
/// </remarks>
internal sealed class ProgramModules(ModuleContext node, ProgramStore store, BytecodeStore bytecode)
{
    /// <summary>
    /// The offset of the layer field, which tells core modules from components, in a WebAssembly binary: after four bytes of magic number
    /// and two of version.
    /// </summary>
    private const int LayerOffset = 6;

    /// <summary>The layer of a core module. A component has layer 1.</summary>
    private const byte LayerOfCoreModule = 0;

    /// <summary>
    /// Compiles the module of a program to check that it can run as specified, and returns its bytes and its blob id. The module is
    /// <paramref name="given"/>, or else the one that the specification names.
    /// </summary>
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
        RequireImports(module);
        if (spec.FolderBytes > 0 && bytes[LayerOffset] != LayerOfCoreModule)
        {
            throw new WetwareException(
                FailureReason.Unsupported,
                "a component cannot have a private folder, because its writes cannot be limited"
            );
        }

        return (bytes, id);
    }

    /// <summary>Stores a module as a blob, and pins it.</summary>
    /// <remarks>
    /// Returns the condition that the pin is unchanged, which the transaction that stores the program must include. Returns null if a
    /// concurrent <see cref="ReleaseUnusedAsync"/> has already released the module. The caller then tries again.
    /// </remarks>
    public async Task<QueueOperation?> PinAsync(byte[] bytes, CancellationToken stop)
    {
        using var session = node.Accounts.OpenSession(new(Pin.Programs, SessionGrant.Of(ServiceNames.Blobs), "this node"));
        using var blobs = new ProgramBlobs(session);
        try
        {
            var id = await blobs.PutAsync(bytes, Limits.ModuleReplicas, stop).ConfigureAwait(false);
            var pin = await node.Blobs.Pins.FindModuleAsync(id).ConfigureAwait(false);
            return pin?.Expect;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
        {
            return null;
        }
    }

    /// <summary>
    /// Releases the modules that no stored program uses. If the programs change meanwhile, the remaining modules stay pinned until the next
    /// call.
    /// </summary>
    public async Task ReleaseUnusedAsync(CancellationToken stop)
    {
        // The version is read before the list. In the other order, a program stored in between would be missing from a list that looks
        // current.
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

    /// <exception cref="WetwareException">The module imports something besides WASI and the socket to its node.</exception>
    private static void RequireImports(IModule module)
    {
        using var wasi = new WasiProcess(new WasiOptions());
        var offered = wasi.Define(new Imports());
        foreach (var import in module.Imports)
        {
            if (import.Module != ProcessSpec.SocketModule && offered.Find(import.Module, import.Name) is null)
            {
                throw new WetwareException(
                    FailureReason.Invalid,
                    ProcessEnd.Printable($"the module was rejected: it imports {import.Module}.{import.Name}, which no node provides")
                );
            }
        }
    }
}
