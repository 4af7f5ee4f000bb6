using System.Text;
using Wetware.Client;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>Conditional puts that wait for a batch together.</summary>
public class ConditionalPutTests(QueueNode fixture) : IClassFixture<QueueNode>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private WetwareSession Session => fixture.Node.Session;

    [Theory]
    [InlineData("a b c d", 4)]
    [InlineData("a b c b", 3)]
    [InlineData("a b c a", 3)]
    [InlineData("a b absent c", 3)]
    public async Task Each_key_has_one_winner_with_a_revision_of_its_own(string keys, int winners)
    {
        var all = Session.Queues.Transaction().Put("a", default).Put("b", default).Put("c", default).Put("d", default);
        var written = await PutAsync(keys, (await all.CommitWithRevisionAsync(Stop)).Revision);
        Assert.Equal((winners, winners), (written.Length, written.Distinct().Count()));
    }

    [Fact]
    public async Task Each_creation_has_a_revision_of_its_own() => Assert.Equal(4, (await PutAsync("w x y z", 0)).Distinct().Count());

    /// <summary>
    /// Sends a conditional put for each key, and returns the revisions of the puts that succeed. The first put is sent alone.
    /// </summary>
    private async Task<ulong[]> PutAsync(string keys, ulong expected)
    {
        var gate = new TaskCompletionSource();
        var sender = ScriptedTarget.Sender(async command =>
        {
            await gate.Task;
            return await new QueueRoute(Session.Queues.Commands.Current.Session).ProposeAsync(new(1), command, PooledBuffer.Rent(), Stop);
        });
        var sending = keys.Split(' ')
            .Select(Encoding.UTF8.GetBytes)
            .Select(key => QueueCommand.Transact(QueueOperation.Expect(key, expected), QueueOperation.Put(key, key)))
            .Select(command => sender.ExecuteAsync(command, Stop).AsTask())
            .ToArray();
        gate.SetResult();
        return
        [
            .. (await Task.WhenAll(sending))
                .Where(static one => one.Status == QueueStatus.Ok)
                .Select(static one => one.Outcomes[^1].Offset),
        ];
    }
}
