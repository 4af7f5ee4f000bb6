using Wetware.Host.Replication;
using Wetware.Protocol;

namespace Wetware.Host.Tests.Groups;

/// <summary>Does some work again and again, one request at each step.</summary>
internal sealed class SteppedNode(IGroupRouter world, Func<IGroupRouter, Task> work) : IGroupRouter
{
    private readonly Queue<(GroupRequest Request, TaskCompletionSource<Outcome> Done)> _asked = new();

    public void Step(bool isLost)
    {
        // Without a synchronization context, the work continues on this thread.
        SynchronizationContext.SetSynchronizationContext(null);
        if (_asked.Count == 0)
        {
            _ = work(this);
        }

        var (request, done) = _asked.Dequeue();
        var outcome = world.SendAsync(request, default).Result;
        done.SetResult(isLost ? Outcome.Unknown("lost") : outcome);
    }

    public TimeProvider Time => TimeProvider.System;

    public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
    {
        if (request.Kind == RequestKind.StaleQuery)
        {
            return world.SendAsync(request, cancellationToken);
        }

        _asked.Enqueue((request, new()));
        return _asked.Last().Done.Task;
    }
}
