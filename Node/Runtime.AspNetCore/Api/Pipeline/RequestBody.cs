using System.Buffers;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>
/// The body of a request in memory. Its bytes are charged to the account's memory quota as they arrive, until this object is disposed.
/// </summary>
internal sealed class RequestBody(SharedQuota memory, PeerId account) : IDisposable
{
    private byte[] _buffer = [];
    private int _length;
    private int _charged;

    /// <summary>The body. Its buffer is not pooled, because a command can still read it after the request has stopped waiting.</summary>
    public ReadOnlyMemory<byte> Bytes => _buffer.AsMemory(0, _length);

    /// <exception cref="WetwareException">The body is too large, or the node has no room for it.</exception>
    /// <exception cref="BadHttpRequestException">The body is incomplete, or has not arrived in time.</exception>
    public async ValueTask ReadAsync(HttpRequest request, ExceededLimit limit, CancellationToken stop)
    {
        if (request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false })
        {
            return;
        }

        PeerText.Require("the body", request.ContentLength ?? 0, limit);
        try
        {
            for (var isComplete = false; !isComplete; )
            {
                var read = await request.BodyReader.ReadAsync(stop);
                try
                {
                    PeerText.Require("the body", _length + read.Buffer.Length, limit);
                    Append(read.Buffer, request.ContentLength ?? limit.Value);
                    isComplete = read.IsCompleted;
                }
                finally
                {
                    request.BodyReader.AdvanceTo(read.Buffer.End);
                }
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or (IOException and not BadHttpRequestException))
        {
            throw new BadHttpRequestException("the body has not arrived", StatusCodes.Status408RequestTimeout, failure);
        }
    }

    public void Dispose() => memory.Return(account, _charged);

    private void Append(in ReadOnlySequence<byte> part, long expected)
    {
        var length = _length + (int)part.Length;
        if (length > _buffer.Length)
        {
            var room = (int)Math.Max(length, Math.Min(4L * _buffer.Length, expected));
            memory.Take(account, room - _charged);
            _charged = room;
            var grown = LargeArrays.Allocate(room);
            Bytes.CopyTo(grown);
            _buffer = grown;
        }

        part.CopyTo(_buffer.AsSpan(_length));
        _length = length;
    }
}
