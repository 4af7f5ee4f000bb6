using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Stores and reads whole blobs for a program. It holds its own reference to the session's capabilities, because the caller's may be
/// released during a transfer.
/// </summary>
internal sealed class ProgramBlobs(HeldSession? session) : IDisposable
{
    private readonly HeldSession _held = session is { Wire.Blobs.Capability.IsNull: false }
        ? HeldSession.WithoutExecutor(session.Wire)
        : throw new WetwareException(FailureReason.Denied, "'blobs' is not granted to this program; start it with --grant blobs");

    /// <summary>Stores and pins content.</summary>
    public async Task<Cid> PutAsync(byte[] content, int replicas, CancellationToken stop)
    {
        var blobs = new WetwareSession(_held).Blobs;
        using var stream = new MemoryStream(content, writable: false);
        var id = await blobs.CacheAsync(stream, cancellationToken: stop).ConfigureAwait(false);
        await blobs.PinAsync(id, replicas, stop).ConfigureAwait(false);
        return id;
    }

    public async Task<ReadOnlyMemory<byte>> GetAsync(string id, CancellationToken stop)
    {
        var root = Cid.TryParse(id, out var parsed)
            ? parsed
            : throw new WetwareException(FailureReason.Invalid, $"'{id}' is not the id of a blob");
        using var content = new MemoryStream();
        await new WetwareSession(_held)
            .Blobs.WithProgress(static (_, total) => PeerText.Require("a blob for a program", total, ExceededLimit.Of(Limits.BlobBytesMax)))
            .GetAsync(root, content, stop)
            .ConfigureAwait(false);
        return content.GetBuffer().AsMemory(0, (int)content.Length);
    }

    public void Dispose() => _held.Dispose();
}
