namespace Wetware.Rpc.Tests;

/// <summary>The thread on which a program continues after its answer has arrived.</summary>
public sealed class ContinuationTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task By_default_a_program_may_block_for_the_next_answer_of_the_same_connection()
    {
        var server = new LateServer();
        await using var pair = Pair.InMemory(server);
        using var remote = pair.Client.Bootstrap();
        var blocking = BlockAsync(remote);
        await server.AnswerAsync([1, 2, 3]);
        Assert.True(await blocking.WaitAsync(s_patience, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Several_may_wait_for_one_answer_at_a_time_and_again_later()
    {
        var server = new LateServer();
        await using var pair = Pair.InMemory(server);
        using var remote = pair.Client.Bootstrap();
        using var answer = remote.NewRequest(1, 0).Send();
        var waiting = Enumerable.Range(0, 4).Select(_ => LengthAsync(answer)).ToArray();
        await server.AnswerAsync([1, 2, 3]);
        var lengths = await Task.WhenAll(waiting).WaitAsync(s_patience, TestContext.Current.CancellationToken);
        Assert.Equal([3, 3, 3, 3], lengths);
        Assert.Equal(3, await LengthAsync(answer));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Code_that_waits_for_an_answer_learns_that_it_was_disposed(bool isLocal)
    {
        var server = new LateServer();
        await using var pair = Pair.InMemory(server);
        using var remote = isLocal ? Capability.Serve(server) : pair.Client.Bootstrap();
        var answer = remote.NewRequest(1, 0).Send();
        var waiting = LengthAsync(answer);
        answer.Dispose();
        var late = server.AnswerAsync([1, 2, 3]);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting.WaitAsync(s_patience, TestContext.Current.CancellationToken));
        await late;
    }

    private static async Task<int> LengthAsync(Answer answer)
    {
        await answer;
        return answer.Results.GetStruct().GetPointer(0).GetData().Length;
    }

    private static async Task<bool> BlockAsync(Capability remote)
    {
        using var first = remote.NewRequest(1, 0).Send();
        await first;
        var second = remote.NewRequest(1, 0).Send().WhenDoneAsync();
        return ((IAsyncResult)second).AsyncWaitHandle.WaitOne(s_patience / 2);
    }
}
