using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Hashes the content of a request, so that an idempotency key that is reused for another request is noticed. The hash must be the same for
/// every API and in every release.
/// </summary>
internal sealed class RequestHash : IDisposable
{
    // The parts are collected, because each call of the native hash function costs more than copying a small request.
    private readonly PooledBuffer _content = PooledBuffer.Rent();

    // The envelope up to the end of the last typed payload, and that position.
    private uint _envelope;
    private int _envelopeEnd;

    /// <summary>A hash of all parts except the payloads that were added as typed.</summary>
    public uint Envelope => Crc32C.Append(_envelope, _content.Written.Span[_envelopeEnd..]);

    /// <summary>Returns the hashes of an idempotency key and of a request that consists of some texts.</summary>
    /// <inheritdoc cref="OfKey" path="/exception"/>
    public static Idempotency Of(string key, params ReadOnlySpan<string> parts)
    {
        using var hash = new RequestHash();
        foreach (var part in parts)
        {
            hash.Add(part);
        }

        return new(OfKey(key), hash.Finish());
    }

    /// <inheritdoc cref="IdempotencyRules.HashOf"/>
    public static ReadOnlyMemory<byte> OfKey(string key)
    {
        var hash = new byte[Idempotency.HashBytes];
        BinaryPrimitives.WriteUInt128LittleEndian(hash, IdempotencyRules.HashOf(key));
        return hash;
    }

    public void Add(string text) => Add(Encoding.UTF8.GetBytes(text));

    /// <summary>Adds an operation without its placement group (shard), because a split can move the queue to another group.</summary>
    public void Add(in QueueOperation operation, bool isTyped = false)
    {
        AddNumbers((ulong)operation.Kind, operation.Queue.Value, operation.Token.Offset, operation.Token.Lease, operation.Revision);
        AddNumbers(operation.Milliseconds, operation.TimeToLiveMilliseconds, operation.Priority, operation.Group);
        AddNumbers(operation.IsScheduled ? 1UL : 0, operation.GivesBack ? 1UL : 0);
        Add(operation.Key.GetValueOrDefault().Span);
        var start = _content.Written.Length;
        Add(operation.Payload.Span);
        if (isTyped)
        {
            _envelope = Crc32C.Append(_envelope, _content.Written.Span[_envelopeEnd..start]);
            _envelopeEnd = _content.Written.Length;
        }

        Add(operation.Error ?? "");

        if (operation.Headers.IsEmpty)
        {
            AddNumbers(0);
            return;
        }

        // The headers are sorted, because the order of a dictionary can differ from process to process.
        var headers = EnumHeader.Without(QueueFailures.Headers(operation.Headers))!;
        AddNumbers((ulong)headers.Count);
        foreach (var (name, value) in headers.OrderBy(static header => header.Key, StringComparer.Ordinal))
        {
            Add(name);
            Add(value);
        }
    }

    public ReadOnlyMemory<byte> Finish() => SHA256.HashData(_content.Written.Span).AsMemory(0, Idempotency.HashBytes);

    public void Dispose() => _content.Return();

    private void Add(ReadOnlySpan<byte> bytes)
    {
        AddNumbers((ulong)bytes.Length);
        _content.Append(bytes);
    }

    private void AddNumbers(params ReadOnlySpan<ulong> numbers)
    {
        Span<byte> bytes = stackalloc byte[numbers.Length * sizeof(ulong)];
        for (var i = 0; i < numbers.Length; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[(i * sizeof(ulong))..], numbers[i]);
        }

        _content.Append(bytes);
    }
}
