using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Services.Processes;
using Wetware.Testing;
using Wetware.Wasm;

namespace Wetware.Host.Tests.Processes;

public class FairnessTests
{
    [Fact]
    public void Each_account_gets_processors_and_a_crowd_gets_neither_the_nodes_nor_those_of_a_modest_account()
    {
        var random = new Random((int)Property.Seed());
        for (var i = 0; i < 5_000; i++)
        {
            var (processors, reserved) = (random.Next(2, 12), random.Next(3));
            int[] loads = [.. Enumerable.Range(0, random.Next(1, 8)).Select(_ => 1 << random.Next(7)).Order()];
            if (ProcessorPlan.Divide(loads, processors, reserved) is not { } plan)
            {
                Assert.True(loads.Sum() <= Math.Max(1, processors - reserved));
                continue;
            }

            Assert.All(plan, range => Assert.True(range.GetOffsetAndLength(processors).Length > 0));
            Assert.True(plan[^1].Start.Value >= Math.Min(reserved, processors - 1));
            Assert.True(2 * loads[0] >= loads[^1] || plan[0].End.Value <= plan[^1].Start.Value);
        }
    }

    [Fact]
    public async Task Endless_compilations_do_not_hold_up_a_short_one_and_end_with_their_callers()
    {
        var (queue, account, module) = (new CompileQueue(TimeSpan.FromMilliseconds(20)), Account(), CompiledModule.Compile(Roms.Worker));
        using var callers = new CancellationTokenSource();
        var endless = Array.ConvertAll([account, account, Account(), Account()], each => queue.RunAsync(each, Endless, callers.Token));
        Assert.Same(module, await queue.RunAsync(account, _ => module, default).WaitAsync(Dialogue.Patience));
        await callers.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(endless).WaitAsync(Dialogue.Patience));

        static IModule Endless(CancellationToken stop)
        {
            stop.WaitHandle.WaitOne();
            throw new OperationCanceledException(stop);
        }
    }

    [Fact]
    public async Task A_program_learns_which_grant_it_lacks()
    {
        await using var host = new ProcessHost();
        using var error = new MemoryStream();
        using var process = await host.Processes.StartAsync(Roms.Listen, new ProcessRequest("news", "1") { Error = error });
        await process.WaitAsync();
        Assert.Contains("--grant pubsub", System.Text.Encoding.UTF8.GetString(error.ToArray()), StringComparison.Ordinal);
    }

    private static PeerId Account()
    {
        using var key = PeerKey.Create();
        return key.Peer;
    }
}
