using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>
/// Reads and writes anchors: named slots in a node's memory that hold data or a capability. They have paths such as <c>/&lt;peer
/// id&gt;/some/name</c>. An anchor without references and without a value is removed. Safe for concurrent use. Every method throws
/// <see cref="WetwareException"/> if a node refuses the call or is lost.
/// </summary>
public sealed class AnchorClient
{
    private readonly Func<Anchor.Client> _root;

    /// <param name="root">Returns the root anchor of the node to which the session is connected at that moment.</param>
    internal AnchorClient(Func<Anchor.Client> root) => _root = root;

    /// <summary>The names directly below an anchor, in order. Below <c>/</c>, these are the nodes.</summary>
    public Task<IReadOnlyList<string>> ListAsync(string path = "/", CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var walk = Walk(path, cancellationToken);
                using var answer = walk.Pipeline.Anchor.Ls(cancellationToken);
                var names = new List<string>();
                foreach (var child in (await answer.ConfigureAwait(false)).Children)
                {
                    names.Add(child.Name.ToString());
                }

                return (IReadOnlyList<string>)names;
            },
            cancellationToken
        );

    /// <summary>Reads an anchor. The anchor of a node, <c>/&lt;peer id&gt;</c>, holds a session with that node.</summary>
    public Task<AnchorValue> LoadAsync(string path, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var walk = Walk(path, cancellationToken);
                using var cell = walk.Pipeline.Anchor.Cell(cancellationToken);
                using var answer = cell.Pipeline.Loader.Load(cancellationToken);
                var results = await answer.ConfigureAwait(false);
                return Read(results.Value, results.Version);
            },
            cancellationToken
        );

    /// <summary>Stores bytes in an anchor. Returns false if the anchor already has a value and <c>overwrite</c> is false.</summary>
    public Task<bool> StoreAsync(
        string path,
        ReadOnlyMemory<byte> data,
        bool overwrite = false,
        CancellationToken cancellationToken = default
    ) => StoreAsync(path, wire => wire.SetData(data.Span), overwrite, cancellationToken);

    /// <summary>Stores a program in an anchor. Returns false if the anchor already has a value and <c>overwrite</c> is false.</summary>
    public Task<bool> StoreAsync(string path, RemoteProcess process, bool overwrite = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(process);
        return StoreAsync(path, process.Write, overwrite, cancellationToken);
    }

    /// <summary>Stores a channel in an anchor. Returns false if the anchor already has a value and <c>overwrite</c> is false.</summary>
    public Task<bool> StoreAsync(string path, RemoteChannel channel, bool overwrite = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(channel);
        return StoreAsync(path, wire => wire.SetCap(channel.Capability), overwrite, cancellationToken);
    }

    /// <summary>Empties an anchor.</summary>
    public Task ClearAsync(string path, CancellationToken cancellationToken = default) =>
        StoreAsync(path, static wire => wire.SetNull(), overwrite: true, cancellationToken);

    /// <summary>Stores bytes in an anchor if its value has not changed since that version was read. Returns false if it has.</summary>
    public Task<bool> UpdateAsync(string path, ulong version, ReadOnlyMemory<byte> data, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var walk = Walk(path, cancellationToken);
                using var cell = walk.Pipeline.Anchor.Cell(cancellationToken);
                var request = cell.Pipeline.Swapper.UpdateRequest();
                request.Params.Version = version;
                request.Params.InitNew().SetData(data.Span);
                using var answer = request.Send(cancellationToken);
                return (await answer.ConfigureAwait(false)).Updated;
            },
            cancellationToken
        );

    /// <summary>Returns the capability in an anchor, which the caller must dispose; null if there is none.</summary>
    internal Task<Capability?> LoadCapabilityAsync(string path, CancellationToken cancellationToken) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var walk = Walk(path, cancellationToken);
                using var cell = walk.Pipeline.Anchor.Cell(cancellationToken);
                using var answer = cell.Pipeline.Loader.Load(cancellationToken);
                var value = (await answer.ConfigureAwait(false)).Value;
                return value.Which == Anchor.Value.Which.Cap && !value.Cap.IsNull ? value.Cap.AddRef() : null;
            },
            cancellationToken
        );

    private static AnchorValue Read(Anchor.Value.Reader wire, ulong version) =>
        wire.Which switch
        {
            Anchor.Value.Which.Data => new AnchorValue(AnchorKind.Data, wire.Data.ToArray(), null, null, version),
            Anchor.Value.Which.Process => new AnchorValue(
                AnchorKind.Process,
                default,
                new RemoteProcess(wire.Process.AddRef(), 0, default),
                null,
                version
            ),
            Anchor.Value.Which.Cap => new AnchorValue(AnchorKind.Capability, default, null, null, version),
            Anchor.Value.Which.Session => ReadSession(wire.Session, version),
            _ => new AnchorValue(AnchorKind.Empty, default, null, null, version),
        };

    private static AnchorValue ReadSession(Session.Reader wire, ulong version)
    {
        var held = HeldSession.From(wire);
        return new AnchorValue(AnchorKind.Session, default, null, new WetwareSession(held), version) { Held = held };
    }

    private Task<bool> StoreAsync(string path, Action<Anchor.Value.Builder> write, bool overwrite, CancellationToken cancellationToken) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var walk = Walk(path, cancellationToken);
                using var cell = walk.Pipeline.Anchor.Cell(cancellationToken);
                var results = await cell.ConfigureAwait(false);
                if (results.Storer.Capability.IsNull)
                {
                    throw new WetwareException(FailureReason.Invalid, $"nothing can be stored in {path}");
                }

                var request = results.Storer.StoreRequest();
                write(request.Params.InitValue());
                request.Params.Overwrite = overwrite;
                using var answer = request.Send(cancellationToken);
                return (await answer.ConfigureAwait(false)).Succeeded;
            },
            cancellationToken
        );

    private Answer<Anchor.WalkResults.Reader, Anchor.WalkResults.Pipeline> Walk(string path, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(path);
        return _root().Walk(path, cancellationToken);
    }
}
