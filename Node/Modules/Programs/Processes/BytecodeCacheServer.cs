using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>Lets a client store and read bytecode in the cache of a node.</summary>
internal sealed class BytecodeCacheServer(BytecodeStore store, bool readsBlobs) : BytecodeCache.IServer
{
    public ValueTask PutAsync(CallContext<BytecodeCache.PutParams.Reader, BytecodeCache.PutResults.Builder> call)
    {
        var cid = store.Put(call.Params.Bytecode.Span)
            ?? throw new WetwareException(FailureReason.TooLarge, "the bytecode is larger than the node's cache");
        store.Prepare(cid);
        call.Results.SetCid(cid.Span);
        return ValueTask.CompletedTask;
    }

    public ValueTask GetAsync(CallContext<BytecodeCache.GetParams.Reader, BytecodeCache.GetResults.Builder> call)
    {
        if (Cid.TryFromBytes(call.Params.Cid.Span, out var cid) && store.TryGet(cid, readsBlobs, out var bytecode))
        {
            call.Results.SetBytecode(bytecode);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask HasAsync(CallContext<BytecodeCache.HasParams.Reader, BytecodeCache.HasResults.Builder> call)
    {
        call.Results.Has = Cid.TryFromBytes(call.Params.Cid.Span, out var cid) && store.TryGet(cid, readsBlobs, out _);
        return ValueTask.CompletedTask;
    }
}
