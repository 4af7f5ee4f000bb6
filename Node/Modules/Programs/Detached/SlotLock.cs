using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// The lock of one instance of a detached program: a reserved key with a time to live, whose first revision is the fencing token. It is
/// renewed and given up on the same schedule as a <see cref="LockHandle"/>, but no session can reach it. Invariant: <see cref="IsHeld"/> is
/// false before the key can expire.
/// </summary>
internal sealed class SlotLock(Slot slot, PeerId self, ProgramStore store, IQueueCommands commands, TimeProvider time) : IAsyncDisposable
{
    private const int NonceBytes = 16;

    private readonly byte[] _value = [.. Guid.NewGuid().ToByteArray(), .. self.Bytes];
    private readonly CancellationTokenSource _lost = new();
    private Task _keeping = Task.CompletedTask;
    private ulong _revision;

    /// <summary>The <c>TimeProvider</c> timestamp at which the last successful write of the key was sent.</summary>
    private long _sent;

    public ulong FencingToken { get; private set; }

    public CancellationToken Lost => _lost.Token;

    /// <summary>
    /// Whether this node still holds the lock. It reads the clock, because the timer behind <see cref="Lost"/> fires late after a pause of
    /// the process.
    /// </summary>
    public bool IsHeld => FencingToken != 0 && !_lost.IsCancellationRequested && Left > TimeSpan.Zero;

    private TimeSpan TimeToLive => slot.Program.Spec.LockTimeToLive;

    private TimeSpan Left => (TimeToLive * 4 / 5) - time.GetElapsedTime(Volatile.Read(ref _sent));

    public static PeerId HolderOf(KeyEntry entry) => ProgramCodec.ReadPeer(entry.Value.Span[NonceBytes..]);

    /// <summary>
    /// Takes the lock. Returns false if another node holds it, or if the specification or state that this node has read is outdated.
    /// </summary>
    public async Task<bool> TryAcquireAsync(ulong stateRevision, CancellationToken stop)
    {
        if (await TryWriteAsync(store.Expect(slot, stateRevision), stop).ConfigureAwait(false))
        {
            FencingToken = _revision;
            _keeping = KeepAsync();
        }

        return IsHeld;
    }

    /// <summary>Releases the lock. If the cluster does not answer within a second, the lock is left to expire.</summary>
    public async ValueTask DisposeAsync()
    {
        await _lost.CancelAsync().ConfigureAwait(false);
        await _keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _lost.Dispose();
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await ReleaseAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ReleaseAsync(CancellationToken stop)
    {
        // A renewal that is still in flight can change the revision before the deletion arrives. Then the deletion is repeated.
        for (var isGone = false; !isGone; )
        {
            isGone =
                !await FindOwnAsync(stop).ConfigureAwait(false)
                || await store.DeleteAsync(slot.LockKey, _revision, stop).ConfigureAwait(false);
        }
    }

    private async Task KeepAsync()
    {
        var retry = new Retry(LockLimits.RetryDelay);
        for (var isRenewed = true; ; )
        {
            await (isRenewed ? Task.Delay(TimeToLive / 4, Lost) : retry.DelayAsync(Lost)).ConfigureAwait(false);
            try
            {
                isRenewed = await TryWriteAsync([], Lost).ConfigureAwait(false);
                if (!isRenewed && !await FindOwnAsync(Lost).ConfigureAwait(false))
                {
                    await _lost.CancelAsync().ConfigureAwait(false);
                }
            }
            catch (WetwareException)
            {
                isRenewed = false;
            }
        }
    }

    /// <summary>
    /// Returns whether this object still holds the key, and reads the key's current revision. A write that got no answer may have changed
    /// the revision.
    /// </summary>
    private async Task<bool> FindOwnAsync(CancellationToken stop)
    {
        if (
            await store.Keys.GetAsync(slot.LockKey).WaitAsync(stop).ConfigureAwait(false) is not { } entry
            || !entry.Value.Span.SequenceEqual(_value)
        )
        {
            return false;
        }

        _revision = entry.Revision;
        return true;
    }

    private async Task<bool> TryWriteAsync(QueueOperation[] conditions, CancellationToken stop)
    {
        var sent = time.GetTimestamp();
        var put = QueueOperation.Put(store.Keys.Key(slot.LockKey), _value, (ulong)TimeToLive.TotalMilliseconds);
        var reply = await commands
            .ExecuteAsync(QueueCommand.Transact([.. conditions, store.Expect(slot.LockKey, _revision), put]), stop)
            .ConfigureAwait(false);
        if (reply.Status == QueueStatus.KeyChanged)
        {
            return false;
        }

        QueueFailures.ThrowUnlessOk(reply.Status, slot.Name);
        _revision = reply.Outcomes[^1].Revision;
        Volatile.Write(ref _sent, sent);
        _lost.CancelAfter(TimeSpan.FromTicks(Math.Max(0, Left.Ticks)));
        return true;
    }
}
