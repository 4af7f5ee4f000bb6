using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Rpc.Tests.Streams;

namespace Wetware.Rpc.Tests;

/// <summary>A peer reads only the errors that are meant for it. Of any other, it gets the id under which the server has logged it.</summary>
public sealed class ErrorTests
{
    private const string Secret = "sk_live_4242";

    private readonly ConcurrentQueue<(string Id, Exception Cause)> _log = new();

    private RpcOptions Logging => new() { OnError = (id, cause) => _log.Enqueue((id, cause)) };

    [Theory]
    [InlineData("format", RpcErrorType.Failed)]
    [InlineData("canceled", RpcErrorType.Failed)]
    [InlineData("unsupported", RpcErrorType.Unimplemented)]
    [InlineData("disconnected", RpcErrorType.Failed)]
    public async Task Any_other_exception_is_logged_under_an_id(string kind, RpcErrorType type)
    {
        Exception thrown = kind switch
        {
            "format" => new FormatException(Secret),
            "canceled" => new TaskCanceledException(Secret),
            "unsupported" => new NotSupportedException(Secret),
            _ => new RpcException(RpcErrorType.Disconnected, Secret),
        };
        using var served = Capability.Serve(new DelegateServer(_ => throw thrown));
        using var intercepted = new Upload.Client(served).Intercept(static (_, next) => next());
        using var revocable = new RevocableCapability(served);
        foreach (var target in (Capability[])[served, intercepted.Capability, revocable.Capability])
        {
            await using var route = new Route("local");
            var error = await FailAsync(route.Connect(target, Logging));
            Assert.Equal(type, error.Type);
            Assert.True(IsLogged(error, thrown));
        }

        Assert.Equal(Secret, (await FailAsync(served)).Message);
    }

    [Theory]
    [InlineData("tail call")]
    [InlineData("returned")]
    public async Task A_backend_that_cannot_be_reached_keeps_its_cause_at_home(string way)
    {
        var thrown = new FormatException(Secret);
        using var backend = new ReconnectingCapability(() => throw thrown).Capability;
        using var handler = Capability.Serve(new DelegateServer(call => Tail(call, backend)));
        await using var route = new Route("local");
        var error = await FailAsync(route.Connect(way == "returned" ? backend : handler, Logging));
        Assert.Equal(RpcErrorType.Failed, error.Type);
        Assert.True(IsLogged(error, thrown));
    }

    [Fact]
    public async Task A_connection_that_a_tail_call_has_lost_is_not_the_callers()
    {
        await using var behind = Pair.InMemory(new BenchServer());
        using var backend = behind.Client.Bootstrap();
        using var handler = Capability.Serve(new DelegateServer(call => Tail(call, backend)));
        await using var route = new Route("local");
        var front = route.Connect(handler, Logging);
        behind.Server.Dispose();
        Assert.Equal(RpcErrorType.Failed, (await FailAsync(front)).Type);
        Assert.Single(_log);
    }

    [Fact]
    public async Task A_broken_promise_keeps_its_cause_at_home()
    {
        var thrown = new IOException(Secret);
        var opening = new TaskCompletionSource<Capability>();
        using var promise = Capability.FromTask(opening.Task);
        await using var route = new Route("local");
        var remote = route.Connect(promise, Logging);
        await Eventually.TrueAsync(() => remote.Hook.Innermost() is Hooks.ImportHook);
        opening.SetException(thrown);
        await Eventually.TrueAsync(() => remote.Hook.Error is not null);
        await Eventually.TrueAsync(() => IsLogged(remote.Hook.Error!, thrown));
    }

    [Fact]
    public async Task An_error_for_the_caller_arrives_and_so_does_any_other_on_request()
    {
        await using var meant = Pair.InMemory(
            new DelegateServer(_ => throw new WetwareException(FailureReason.NotFound, "no")),
            null,
            Logging
        );
        using var first = meant.Client.Bootstrap();
        var error = await FailAsync(first);
        Assert.Equal((FailureReason.NotFound, "no"), (error.Reason, error.Message));
        Assert.Empty(_log);

        await using var open = Pair.InMemory(
            new DelegateServer(_ => throw new IOException(Secret)),
            null,
            Logging with
            {
                SendTraces = true,
            }
        );
        using var second = open.Client.Bootstrap();
        Assert.Equal(Secret, (await FailAsync(second)).Message);
    }

    [Fact]
    public async Task A_capability_that_a_relay_has_lost_is_disconnected()
    {
        await using var behind = Pair.InMemory(new BenchServer());
        using var far = new Upload.Client(behind.Client.Bootstrap());
        using var intercepted = far.Intercept(static (_, next) => next());
        await using var route = new Route("local");
        var relayed = route.Connect(intercepted.Capability, Logging);
        behind.Server.Dispose();
        Assert.Equal(RpcErrorType.Disconnected, (await FailAsync(relayed)).Type);
    }

    private static ValueTask Tail(CallContext call, Capability target)
    {
        call.TailCall(target.NewRequest(1, 1));
        return default;
    }

    private static Task<RpcException> FailAsync(Capability target) =>
        Assert.ThrowsAsync<RpcException>(() => target.NewRequest(1, 1).Send().WhenDoneAsync());

    private bool IsLogged(RpcException told, Exception cause)
    {
        Assert.DoesNotContain(Secret, told.ToString(), StringComparison.Ordinal);
        return _log.Any(line => line.Cause == cause && told.Message.EndsWith(line.Id, StringComparison.Ordinal));
    }
}
