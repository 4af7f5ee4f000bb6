using Wetware.Core;

namespace Wetware.Host.Loops;

/// <summary>
/// Admits some jobs at a time, and one of each account. Accounts that wait take turns, however many jobs each has. Safe for concurrent use.
/// </summary>
internal sealed class AccountTurns(int countMax)
{
    private readonly Lock _lock = new();
    private readonly HashSet<PeerId> _running = [];

    // The account whose turn is next comes first. Invariant: no list is empty.
    private readonly OrderedDictionary<PeerId, List<TaskCompletionSource>> _waiting = [];

    /// <summary>Completes at once if the turn is free. Unless it is cancelled, the caller must leave.</summary>
    public async Task EnterAsync(PeerId account, CancellationToken cancellationToken)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (TryEnter(account))
            {
                return;
            }

            _waiting.TryAdd(account, []);
            _waiting[account].Add(turn);
        }

        using var cancellation = cancellationToken.Register(() => _ = Withdraw(account, turn) && turn.TrySetCanceled(cancellationToken));
        await turn.Task.ConfigureAwait(false);
    }

    public async Task<T> RunAsync<T>(PeerId account, Func<Task<T>> job, CancellationToken cancellationToken)
    {
        await EnterAsync(account, cancellationToken).ConfigureAwait(false);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            return await job().ConfigureAwait(false);
        }
        finally
        {
            Leave(account);
        }
    }

    public bool TryEnter(PeerId account)
    {
        lock (_lock)
        {
            return _running.Count < countMax && _running.Add(account);
        }
    }

    public void Leave(PeerId account)
    {
        lock (_lock)
        {
            Invariant.Check(_running.Remove(account));
            if (_waiting.Remove(account, out var own))
            {
                _waiting.Add(account, own);
            }

            if (_waiting.FirstOrDefault(pair => !_running.Contains(pair.Key)) is (var next, [var turn, ..]))
            {
                Invariant.Check(TryEnter(next) && Withdraw(next, turn));
                turn.SetResult();
            }
        }
    }

    private bool Withdraw(PeerId account, TaskCompletionSource turn)
    {
        lock (_lock)
        {
            return _waiting.TryGetValue(account, out var own) && own.Remove(turn) && (own.Count > 0 || _waiting.Remove(account));
        }
    }
}
