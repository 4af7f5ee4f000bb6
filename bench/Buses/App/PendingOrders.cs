using System.Collections.Concurrent;

namespace Wetware.Bench.Buses.App;

public sealed record Order(long Number, string Text);

public static class OrderHandler
{
    public static void Handle(Order order, PendingOrders pending) => pending.Complete(order.Number);
}

/// <summary>The orders that are sent and not yet handled.</summary>
public sealed class PendingOrders
{
    private readonly ConcurrentDictionary<long, TaskCompletionSource> _pending = new();
    private long _last;

    public (long Number, Task Handled) Add()
    {
        var number = Interlocked.Increment(ref _last);
        var handled = _pending[number] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return (number, handled.Task);
    }

    /// <summary>A redelivery does not count again.</summary>
    public void Complete(long number)
    {
        if (_pending.TryRemove(number, out var handled))
        {
            handled.SetResult();
        }
    }
}
