using Wetware.Core;

namespace Wetware.Cli.Tests.Contract;

/// <summary>A way into a cluster, with the operations that all of them have. Each fails with a <see cref="WetwareException"/>.</summary>
internal abstract class Entry
{
    /// <summary>Returns false for a duplicate.</summary>
    public abstract Task<bool> PublishAsync(string queue, string text, string? dedupeKey = null);

    /// <summary>Waits for a message, and acks it.</summary>
    public abstract Task<string> TakeAsync(string queue);

    /// <summary>The messages from an offset on, and the new ones, without leases.</summary>
    public abstract IAsyncEnumerable<string> FollowAsync(string queue, ulong from);

    public abstract Task PurgeAsync(string queue);

    public abstract Task SetAttemptsAsync(string queue, uint attempts);

    /// <summary>A text with the errors of the dead letters.</summary>
    public abstract Task<string> DeadLettersAsync(string queue);

    public abstract Task RetryDeadLettersAsync(string queue);

    public abstract Task PutAsync(string key, string value, ulong? revision = null);

    public abstract Task<(string Value, ulong Revision)> GetAsync(string key);

    /// <summary>The existing values with a prefix, and the new ones.</summary>
    public abstract IAsyncEnumerable<string> WatchAsync(string prefix);

    /// <summary>Acquires and releases a lock, and returns its fencing token. If the wait times out, it fails with a conflict.</summary>
    public abstract Task<ulong> PassLockAsync(string name, int waitSeconds);

    /// <summary>Asserts that an operation fails for one of some reasons.</summary>
    public async Task FailsAsync(Task operation, params FailureReason[] reasons)
    {
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => operation);
        Assert.True(reasons.Select(Reported).Contains(failure.Reason), $"{GetType().Name}: {failure.Reason}: {failure.Message}");
    }

    /// <summary>
    /// Maps a failure reason to the reason that this entry point reports, because not all of them can distinguish every reason.
    /// </summary>
    protected virtual FailureReason Reported(FailureReason reason) => reason;
}
