namespace Wetware.Rpc.Hooks;

/// <summary>Waits until every promise in a chain is resolved.</summary>
internal sealed class SettleWaiter : ISettleListener
{
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when <paramref name="hook"/> and each promise that it resolves to have been resolved.</summary>
    public static Task For(ClientHook hook)
    {
        var end = hook.Innermost();
        if (!end.IsUnsettled)
        {
            return Task.CompletedTask;
        }

        var waiter = new SettleWaiter();
        end.WhenSettled(waiter);
        return waiter._done.Task;
    }

    public void Settled(ClientHook promise)
    {
        var end = promise.Innermost();
        if (end.IsUnsettled)
        {
            end.WhenSettled(this);
        }
        else
        {
            _done.TrySetResult();
        }
    }
}
