namespace Wetware.Host.Services.Queues.Access;

/// <summary>
/// Makes one large answer at a time, for all who ask. Those who ask during a read share the next one, so each answer is newer than its
/// question. Safe for concurrent use.
/// </summary>
/// <param name="read">Makes the answer, or fails after a time. Callers must not change it.</param>
internal sealed class JoinedReads<T>(Func<Task<T>> read)
{
    private readonly Lock _gate = new();
    private Task _last = Task.CompletedTask;
    private Task<T>? _next;

    public Task<T> ReadAsync()
    {
        lock (_gate)
        {
            _last = _next ??= AfterAsync(_last);
            return _next;
        }
    }

    private async Task<T> AfterAsync(Task earlier)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            _next = null;
        }

        return await read().ConfigureAwait(false);
    }
}
