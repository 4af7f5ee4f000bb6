using Wetware.Client;
using Wetware.Core.Multiformats;

namespace Wetware.Cli.Programs;

/// <summary>A program from the command line: the bytes of a file, or the id of a blob.</summary>
internal sealed record Rom(byte[]? Bytecode, Cid Blob)
{
    public Task<RemoteProcess> StartAsync(WetwareSession session, ProcessRequest request, CancellationToken cancellationToken) =>
        Bytecode is null
            ? session.Processes.StartAsync(Blob, request, cancellationToken)
            : session.Processes.StartAsync(Bytecode, request, cancellationToken);

    public async Task<byte[]> FetchAsync(WetwareSession session, CancellationToken cancellationToken)
    {
        using var bytes = new MemoryStream();
        await session.Blobs.GetAsync(Blob, bytes, cancellationToken);
        return bytes.ToArray();
    }
}
