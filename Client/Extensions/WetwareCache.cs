using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Caching.Distributed;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Extensions;

/// <summary>
/// A distributed cache in replicated keys. Each entry is one key with a time to live. Its value starts with two little-endian 64-bit
/// numbers of milliseconds, which are 0 if absent: the absolute expiration as Unix time, and the length of the sliding expiration. Safe for
/// concurrent use.
/// </summary>
/// <param name="keys">The client of the replicated keys.</param>
/// <param name="prefix">The prefix of the replicated keys that hold the entries.</param>
/// <param name="time">The clock for absolute expirations.</param>
/// <param name="timeout">Limits the duration of each call.</param>
internal sealed class WetwareCache(KeyClient keys, string prefix, TimeProvider time, AdapterTimeout timeout) : IBufferDistributedCache
{
    private const int HeaderBytes = 2 * sizeof(long);

    /// <summary>The maximum size of an entry in bytes: the limit for a key's value, minus the header.</summary>
    private const int EntryBytesMax = QueueLimits.ValueBytesMax - HeaderBytes;

    /// <summary>
    /// A sliding entry is stored for this fraction of its window longer, and needs no write until that slack has passed. With a window of
    /// 20 minutes, an entry that is set at 12:00 lasts until 12:21, which also satisfies each read until 12:01.
    /// </summary>
    private const long SlackDivisor = 20;

    /// <summary>The longest slack, and so the most by which an unused entry outlasts its window.</summary>
    private const long SlackMillisecondsMax = 60_000;

    private const long Never = long.MinValue;

    // The timestamp at which a recent successful write of this cache began.
    private long _wroteAt = Never;

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    public byte[]? Get(string key) => GetAsync(key).GetAwaiter().GetResult();

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        (await ReadAsync(key, token).ConfigureAwait(false))?.Value[HeaderBytes..].ToArray();

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) =>
        SetAsync(key, value, options).GetAwaiter().GetResult();

    public bool TryGet(string key, IBufferWriter<byte> destination) => TryGetAsync(key, destination).AsTask().GetAwaiter().GetResult();

    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        if (await ReadAsync(key, token).ConfigureAwait(false) is not { } entry)
        {
            return false;
        }

        destination.Write(entry.Value.Span[HeaderBytes..]);
        return true;
    }

    public async Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        await SetAsync(key, new ReadOnlySequence<byte>(value), options, token).ConfigureAwait(false);
    }

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) =>
        SetAsync(key, value, options).AsTask().GetAwaiter().GetResult();

    public async ValueTask SetAsync(
        string key,
        ReadOnlySequence<byte> value,
        DistributedCacheEntryOptions options,
        CancellationToken token = default
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        if (value.Length > EntryBytesMax)
        {
            throw WetwareException.TooLarge("a cache entry", value.Length, new(nameof(EntryBytesMax), EntryBytesMax));
        }

        if (options.AbsoluteExpiration <= time.GetUtcNow())
        {
            throw new ArgumentOutOfRangeException(nameof(options), options.AbsoluteExpiration, "the absolute expiration has passed");
        }

        var now = Now;
        var absolute = (now + Milliseconds(options.AbsoluteExpirationRelativeToNow))
            ?? options.AbsoluteExpiration?.ToUnixTimeMilliseconds();
        var stored = new byte[HeaderBytes + value.Length];
        BinaryPrimitives.WriteInt64LittleEndian(stored, absolute ?? 0);
        BinaryPrimitives.WriteInt64LittleEndian(stored.AsSpan(sizeof(long)), Milliseconds(options.SlidingExpiration) ?? 0);
        value.CopyTo(stored.AsSpan(HeaderBytes));
        var put = new PutOptions { TimeToLive = TimeToLive(stored, now) };
        await timeout.WriteAsync(stop => PutAsync(KeyOf(key), stored, put, stop), token).ConfigureAwait(false);
    }

    public void Refresh(string key) => RefreshAsync(key).GetAwaiter().GetResult();

    public Task RefreshAsync(string key, CancellationToken token = default) => ReadAsync(key, token).AsTask();

    public void Remove(string key) => RemoveAsync(key).GetAwaiter().GetResult();

    public Task RemoveAsync(string key, CancellationToken token = default) =>
        timeout.WriteAsync(stop => keys.DeleteAsync(KeyOf(key), expectedRevision: null, stop), token);

    private static long? Milliseconds(TimeSpan? time) => time is { } some ? (long)Math.Ceiling(some.TotalMilliseconds) : null;

    private static long Absolute(ReadOnlySpan<byte> stored) => BinaryPrimitives.ReadInt64LittleEndian(stored);

    private static long Sliding(ReadOnlySpan<byte> stored) => BinaryPrimitives.ReadInt64LittleEndian(stored[sizeof(long)..]);

    /// <summary>
    /// The time until the absolute or the sliding expiration with its slack, whichever is earlier. Zero means no expiry: the entry has
    /// neither, or the time exceeds the longest time to live of a key.
    /// </summary>
    private static TimeSpan TimeToLive(ReadOnlySpan<byte> stored, long now)
    {
        var (absolute, sliding) = (Absolute(stored), Sliding(stored));
        sliding += Math.Min(sliding / SlackDivisor, SlackMillisecondsMax);
        var left = Math.Min(absolute > 0 ? absolute - now : long.MaxValue, sliding > 0 ? sliding : long.MaxValue);
        return left > (long)QueueLimits.TimeToLiveMillisecondsMax ? TimeSpan.Zero : TimeSpan.FromMilliseconds(Math.Max(1, left));
    }

    private ValueTask<KeyEntry?> ReadAsync(string key, CancellationToken token) =>
        timeout.ReadAsync((Cache: this, Key: key), static (read, stop) => read.Cache.TouchAsync(read.Key, stop), token);

    /// <summary>Reads an entry, and makes sure that it lasts for another sliding window.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<KeyEntry?> TouchAsync(string key, CancellationToken token)
    {
        var wroteAt = Volatile.Read(ref _wroteAt);
        var entry = await keys.GetUnexpiredAsync(KeyOf(key), time, token).ConfigureAwait(false);
        if (entry is { Value.Length: < HeaderBytes })
        {
            throw new WetwareException(
                FailureReason.Invalid,
                $"key '{entry.Key}' is not a cache entry; give the cache a prefix of its own"
            );
        }

        if (entry is null || (Absolute(entry.Value.Span) is > 0 and var end && end <= Now))
        {
            return null;
        }

        if (Sliding(entry.Value.Span) > 0 && !LastsLongEnough(entry, wroteAt))
        {
            try
            {
                var refresh = new PutOptions { ExpectedRevision = entry.Revision, TimeToLive = TimeToLive(entry.Value.Span, Now) };
                await PutAsync(entry.Key, entry.Value, refresh, token).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.Conflict)
            {
                // Another caller has refreshed, replaced or removed the entry since the read.
            }
        }

        return entry;
    }

    /// <summary>Whether a sliding entry is certain to last for its window from now on, or else until its absolute expiration.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="wroteAt">When a write began that had succeeded before the entry was read.</param>
    /// <remarks>
    /// This needs an upper bound of the cluster's time. This host's clock may be slow, and the replicated clock stands still between
    /// commands. But say that this cache began a write 5 s ago, and the read has shown the clock 12:00:00. The write was stamped no later
    /// than that, so the cluster's time is at most 12:00:05. The bound grows stale, which causes a write, which renews it.
    /// </remarks>
    private bool LastsLongEnough(KeyEntry entry, long wroteAt)
    {
        if (wroteAt == Never || entry is not { Clock: > 0, Expires: { } deadline })
        {
            return false;
        }

        var now = Math.Max(Now, (long)entry.Clock + (long)Math.Ceiling(time.GetElapsedTime(wroteAt).TotalMilliseconds));
        var absolute = Absolute(entry.Value.Span) is > 0 and var end ? end : long.MaxValue;
        return deadline.ToUnixTimeMilliseconds() >= Math.Min(absolute, now + Sliding(entry.Value.Span));
    }

    private async Task<ulong> PutAsync(string key, ReadOnlyMemory<byte> stored, PutOptions options, CancellationToken token)
    {
        var began = time.GetTimestamp();
        var revision = await keys.PutAsync(key, stored, options, token).ConfigureAwait(false);
        Volatile.Write(ref _wroteAt, began);
        return revision;
    }

    /// <summary>
    /// Returns the cluster's key for a cache key. A cache key that is too long is replaced by '#' and its hash. A cache key that starts
    /// with '#' is hashed too, so that it cannot equal the replacement of another key.
    /// </summary>
    private string KeyOf(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var plain = prefix + key;
        return key.StartsWith('#') || Encoding.UTF8.GetByteCount(plain) > QueueLimits.KeyNameBytesMax
            ? $"{prefix}#{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))}"
            : plain;
    }
}
