namespace Wetware.Rpc.Tests.Streams;

/// <summary>Sends a chunk as a plain call. The callee cannot tell the difference, and the caller gets the outcome of this very chunk.</summary>
internal static class PlainChunk
{
    public static Answer Send(Upload.Client upload, uint n, Act act, bool waits, CancellationToken cancellationToken = default)
    {
        var request = upload.Capability.NewRequest(Upload.TypeId, methodId: 0);
        var chunk = request.InitParams<Upload.AppendParams.Builder>();
        (chunk.N, chunk.Act, chunk.Waits) = (n, act, waits);
        return request.Send(cancellationToken);
    }
}
