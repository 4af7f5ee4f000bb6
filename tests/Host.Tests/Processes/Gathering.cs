using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Tests.Processes;

/// <summary>
/// Waits for a number of handlers, and then calls all of them, the last one first. Every second handler must fail its call.
/// </summary>
internal sealed class Gathering(int count) : View.IServer
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    private readonly Lock _lock = new();
    private readonly List<Capability> _handlers = [];
    private TaskCompletionSource _called = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public async ValueTask IterAsync(CallContext<View.IterParams.Reader, View.IterResults.Builder> call)
    {
        Capability[] all = [];
        Task called;
        lock (_lock)
        {
            called = _called.Task;
            _handlers.Add(call.Params.Handler.Capability.AddRef());
            if (_handlers.Count == count)
            {
                all = [.. _handlers];
                _handlers.Clear();
            }
        }

        if (all.Length > 0)
        {
            await CallAsync(all);
            Interlocked.Exchange(ref _called, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }

        await called.WaitAsync(s_patience, call.Cancellation);
    }

    private static async Task CallAsync(Capability[] handlers)
    {
        for (var i = handlers.Length - 1; i >= 0; i--)
        {
            using var handler = handlers[i];
            using var answer = handler.NewRequest(View.Handler.TypeId, 0).Send();
            if (i % 2 == 1)
            {
                Assert.Equal("odd", (await Assert.ThrowsAnyAsync<WetwareException>(async () => await answer)).Message);
            }
            else
            {
                await answer;
            }
        }
    }
}
