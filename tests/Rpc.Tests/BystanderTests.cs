using FsCheck.Fluent;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Rpc.Tests;

/// <summary>
/// One client runs into the limits and error paths of a server, while two others make calls and check each byte of the answers. Released
/// memory is poisoned in this project, so a buffer that has two owners shows at once.
/// </summary>
public sealed class BystanderTests
{
    private static readonly RpcOptions s_tight = new()
    {
        FrameBytesMax = 200_000,
        InboundCallBytesMax = 100_000,
        WaitingCallBytesMax = 100_000,
        BuildingResultBytesMax = 300_000,
        HeldResultBytesMax = 200_000,
        OutstandingCallsMax = 60,
        ExportsMax = 20,
        StallMax = TimeSpan.FromMilliseconds(5),
        OnError = static (_, _) => { },
    };

    /// <summary>The method's number. The server does the part that is its own.</summary>
    public enum Trouble : ushort
    {
        None,
        ThrowAfterResults,
        ResultsBeyondBudget,
        TooManyCapabilities,
        UseAfterRelease,
        FailedTailCall,
        FailedStream,
        Cancel,
        DisposeEarly,
        DisposeTwice,
        Flood,
        FrameTooLarge,
        Disconnect,
        ResultsTooLarge,
    }

    [Fact]
    [Medium]
    public void No_bystander_gets_an_error_or_a_foreign_byte() => Check(Enum.GetValues<Trouble>()[1..^1], cases: 20);

    [Fact]
    [Long]
    public void Neither_with_results_beyond_the_largest_frame() => Check(Enum.GetValues<Trouble>()[1..], cases: 100);

    private static void Check(Trouble[] troubles, int cases) =>
        Property.Check(
            Gen.Elements(troubles).SelectMany(trouble => Gen.Choose(0, int.MaxValue).Select(seed => (trouble, seed))),
            steps => Task.Run(() => RunAsync(steps)).GetAwaiter().GetResult(),
            cases: cases,
            steps: 20
        );

    private static async Task RunAsync(IEnumerable<(Trouble Trouble, int Seed)> steps)
    {
        await using var one = Pair.InMemory(new Server());
        await using var two = Pair.InMemory(new Server(), RpcOptions.Inline);
        foreach (var (trouble, seed) in steps)
        {
            var random = new Prng((ulong)seed);
            var serving = trouble == Trouble.ResultsTooLarge ? RpcOptions.Default : s_tight;
            await using var victim = Pair.InMemory(new Server(), s_tight, serving);
            var watching = Task.WhenAll(WatchAsync(one, random.Next()), WatchAsync(two, random.Next()));
            await CauseAsync(victim, trouble, NewBytes(ref random));
            await Task.WhenAll(watching, WatchAsync(one, random.Next())).WaitAsync(TimeSpan.FromSeconds(60));
        }

        await Idle.Async(one.Client, one.Server, two.Client, two.Server);
    }

    private static async Task WatchAsync(Pair pair, ulong seed)
    {
        var random = new Prng(seed);
        using var target = pair.Client.Bootstrap();
        var sent = Enumerable.Range(0, 8).Select(_ => NewBytes(ref random)).ToArray();
        var answers = Array.ConvertAll(sent, bytes => Start(target, Trouble.None, bytes).Send());
        foreach (var answer in answers)
        {
            await answer;
        }

        foreach (var (bytes, answer) in sent.Zip(answers))
        {
            Assert.True(answer.Results.GetData().Span.SequenceEqual(bytes), "a bystander has got other bytes than its own");
            answer.Dispose();
        }
    }

    private static async Task CauseAsync(Pair pair, Trouble trouble, byte[] bytes)
    {
        using var target = pair.Client.Bootstrap();
        using var stop = new CancellationTokenSource();
        if (trouble == Trouble.FailedStream)
        {
            using var chunk = Start(target, Trouble.ThrowAfterResults, bytes);
            await chunk.SendStreamingAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        bytes = trouble == Trouble.FrameTooLarge ? new byte[300_000] : bytes;
        var count = trouble == Trouble.Flood ? 100 : 2;
        var answers = Enumerable.Range(0, count).Select(_ => Start(target, trouble, bytes).Send(stop.Token)).ToArray();
        switch (trouble)
        {
            case Trouble.Cancel:
                await stop.CancelAsync();
                break;
            case Trouble.Disconnect:
                pair.Server.Dispose();
                break;
            case Trouble.DisposeEarly:
                Array.ForEach(answers, static answer => answer.Dispose());
                return;
            case Trouble.DisposeTwice:
                await Task.WhenAll(answers.Concat(answers).Select(static answer => Task.Run(answer.Dispose)));
                return;
        }

        foreach (var answer in answers)
        {
            Task outcome = answer.AsTask();
            await outcome.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Assert.True(!outcome.IsCompletedSuccessfully || answer.Results.GetData().Span.SequenceEqual(bytes));
            answer.Dispose();
        }
    }

    private static Request Start(Capability target, Trouble trouble, byte[] bytes)
    {
        var request = target.NewRequest(interfaceId: 1, (ushort)trouble);
        request.Params.SetData(bytes);
        return request;
    }

    private static byte[] NewBytes(ref Prng random)
    {
        var bytes = new byte[random.Between(1, 1 << random.Between(3, 15))];
        random.Fill(bytes);
        return bytes;
    }

    private sealed class Server : ICapabilityServer
    {
        public async ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            var data = call.Parameters.GetData();
            if (data.Length % 2 == 0)
            {
                await Task.Yield();
            }

            switch ((Trouble)methodId)
            {
                case Trouble.ThrowAfterResults:
                    call.Results.SetData(data);
                    throw new IOException();
                case Trouble.ResultsBeyondBudget or Trouble.ResultsTooLarge:
                    _ = DataBuilder.Init(call.Results, methodId == (ushort)Trouble.ResultsTooLarge ? Limits.FrameBytesMax : 400_000);
                    break;
                case Trouble.TooManyCapabilities:
                    var holder = call.Results.InitStruct(new(0, 30));
                    for (var i = 0; i < 30; i++)
                    {
                        using var capability = Capability.Serve(this);
                        Capability.Write(holder.GetPointer(i), capability);
                    }

                    break;
                case Trouble.UseAfterRelease:
                    call.ReleaseParams();
                    call.Results.SetData(data);
                    break;
                case Trouble.FailedTailCall:
                    using (var self = Capability.Serve(this))
                    using (var request = Start(self, Trouble.ThrowAfterResults, data.ToArray()))
                    {
                        call.TailCall(request);
                    }

                    break;
                default:
                    call.Results.SetData(data);
                    break;
            }
        }
    }
}
