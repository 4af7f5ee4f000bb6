using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Blobs;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Blobs;

/// <summary>The blobs of the cluster for one session.</summary>
internal sealed class BlobsServer(
    BlockFolder folder,
    BlockExchange exchange,
    PinKeeper keeper,
    FairSemaphore<PeerId> pinCalls,
    SessionRights rights
) : BlobStore.IServer
{
    public async ValueTask PutAsync(CallContext<BlobStore.PutParams.Reader, BlobStore.PutResults.Builder> call)
    {
        PeerText.Require("a block", call.Params.Block.Span.Length, ExceededLimit.Of(Protocol.Blobs.Limits.BlockBytesMax));
        var cid = Check(call.Params.Cid.Span, GrantText.Write);
        var block = BlockArrays.Copy(call.Params.Block.Span);
        if (!cid.Identifies(block))
        {
            throw new WetwareException(FailureReason.Invalid, $"the block is not the content of {cid}");
        }

        if (
            TreeBlock.SizeOf(cid, block) > folder.BytesMax
            || !await folder
                .WithPermitAsync(rights.Account, () => folder.Write(cid, block, rights.Account), call.Cancellation)
                .ConfigureAwait(false)
        )
        {
            throw folder.Full();
        }

        BlockArrays.Return(block);
    }

    public async ValueTask GetAsync(CallContext<BlobStore.GetParams.Reader, BlobStore.GetResults.Builder> call)
    {
        var root = call.Params.Root.Span.IsEmpty ? default : Check(call.Params.Root.Span, GrantText.Read);
        var cid = Check(call.Params.Cid.Span, GrantText.Read);
        // Only a request with a root searches other nodes, and needs a permit. Nodes ask each other without a root, so two searches cannot
        // deadlock.
        using AccountLimiter.Permit? permit = root.IsNone
            ? null
            : await rights.Life.Limiter.ForBlockAsync(call.Cancellation).ConfigureAwait(false);
        var block = await exchange.GetAsync(cid, root, call.Cancellation).ConfigureAwait(false);
        call.Results.SetBlock(block);
        BlockArrays.Return(block);
    }

    public async ValueTask PinAsync(CallContext<BlobStore.PinParams.Reader, BlobStore.PinResults.Builder> call)
    {
        var replicas = call.Params.Replicas is > 0 and <= Limits.ReplicasMax
            ? (int)call.Params.Replicas
            : throw new WetwareException(FailureReason.Invalid, $"a blob has 1 to {Limits.ReplicasMax} replicas");
        var root = Check(call.Params.Root.Span, GrantText.Write);
        var holders = await pinCalls
            .RunAsync(rights.Account, () => keeper.PinAsync(root, replicas, rights, call.Cancellation), call.Cancellation)
            .ConfigureAwait(false);
        call.Results.Holders = (uint)holders;
    }

    public async ValueTask RemoveAsync(CallContext<BlobStore.RemoveParams.Reader, BlobStore.RemoveResults.Builder> call)
    {
        var root = Check(call.Params.Root.Span, GrantText.Write);
        var wasPinned = await pinCalls
            .RunAsync(rights.Account, () => keeper.RemoveAsync(root, rights, call.Cancellation), call.Cancellation)
            .ConfigureAwait(false);
        call.Results.WasPinned = wasPinned;
    }

    public async ValueTask CheckRemoveAsync(CallContext<BlobStore.CheckRemoveParams.Reader, BlobStore.CheckRemoveResults.Builder> call)
    {
        var root = Check(call.Params.Root.Span, GrantText.Write);
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var (pin, stays) = await keeper.CheckRemoveAsync(root, rights).ConfigureAwait(false);
        call.Results.StaysPinned = stays;
        if (pin is not null)
        {
            Write(call.Results.InitPin(), pin);
        }
    }

    public async ValueTask ListAsync(CallContext<BlobStore.ListParams.Reader, BlobStore.ListResults.Builder> call)
    {
        rights.Require(ServiceNames.Blobs, GrantText.Read, "");
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var pins = await keeper.ListAsync().ConfigureAwait(false);
        var list = call.Results.InitPins(pins.Count);
        for (var i = 0; i < pins.Count; i++)
        {
            Write(list[i], pins[i]);
        }
    }

    public async ValueTask SettleAsync(CallContext<BlobStore.SettleParams.Reader, BlobStore.SettleResults.Builder> call)
    {
        // Only nodes and operators may call this. A client could otherwise make more nodes store a blob than its pin is charged for.
        rights.Require(ServiceNames.MemberAdmin, GrantText.Change, "");
        var root = Check(call.Params.Root.Span, GrantText.Write);
        await keeper.SettleAsync(root, call.Params.IsRemoved, call.Cancellation).ConfigureAwait(false);
    }

    private static void Write(BlobStore.Entry.Builder wire, Pin pin)
    {
        wire.SetRoot(pin.Cid.Span);
        wire.Size = (ulong)pin.Size;
        wire.Replicas = (uint)pin.Replicas;
    }

    private Cid Check(ReadOnlySpan<byte> bytes, string action)
    {
        rights.Require(ServiceNames.Blobs, action, "");
        return Cid.TryFromBytes(bytes, out var cid)
            ? cid
            : throw new WetwareException(FailureReason.Invalid, "an id is a CIDv1 of raw bytes or dag-pb, with SHA-256 or BLAKE3");
    }
}
