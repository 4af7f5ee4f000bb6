using System.Diagnostics;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Protocol;
using Wetware.Rpc;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Fuzz.EndToEnd.Trials.Clients;

/// <summary>Calls of a session whose node comes, goes and changes.</summary>
internal static class SessionTrials
{
    public static async Task SwitchesAsync(Trial trial)
    {
        var outage = trial.Between(1, 9);
        var session = new SessionSwitch("starting", Seconds(outage));
        var standIn = session.Current;
        Expect.Equal(Release.Current, IdempotentCalls.ReleaseOf(standIn));
        await TakesAsync(outage, Expect.FailsAsync(FailureReason.Unavailable, session.WaitAsync(default).AsTask()));
        await CancelsAsync(stop => session.WaitAsync(stop).AsTask());
        await GivesAsync(false, 0, session.LeavesAsync(standIn, default));

        // Calls wait, and then reach their service with their parameters.
        var source = new Source(Release.Current);
        var extra = session.FindExtra("extra");
        Expect.That(extra == session.FindExtra("extra"));
        var calls = Task.WhenAll(CallAsync(extra), CallAsync(standIn.Find(ServiceNames.Queues)));
        var renewed = session.RenewAsync(standIn, default).AsTask();
        await PassAsync(0.5);
        session.Attach(source);
        await GivesAsync(true, 0, renewed);
        Expect.InOrder(["extra 5", $"{ServiceNames.Queues} 5"], await calls);
        Expect.That(session.Current == source.Current && session.FindExtra("extra") != extra);
        Expect.Same([], await session.GetLineageAsync(default));
        foreach (var services in new[] { standIn, source.Current })
        {
            await GivesAsync(services == standIn, 0, session.LeavesAsync(services, default));
            await GivesAsync(services == standIn, 0, session.RenewAsync(services, default).AsTask());
        }

        session.Detach("restarting");
        Expect.That(session.Current.Incarnation == source.Current.Incarnation && await session.LeavesAsync(source.Current, default));
        var own = session.Current.Find(ServiceNames.Queues);
        var waiting = CallAsync(extra);
        session.End("stopped");
        session.Attach(source);
        await TakesAsync(0, Expect.FailsAsync(FailureReason.Unavailable, waiting));
        Expect.That(session is { HasEnded: true, Owner.EndReason: "stopped" } && !await session.LeavesAsync(source.Current, default));
        Expect.Says("stopped", Expect.Throws<ObjectDisposedException>(() => session.FindExtra("extra")).Message);
        Expect.Throws<ObjectDisposedException>(() => extra.AddRef());
        Expect.Throws<ObjectDisposedException>(() => own.AddRef());
    }

    /// <summary>A call is repeated only if another node or a later time can change its result.</summary>
    public static async Task QueryRetriesAsync(Trial trial)
    {
        var lost = RpcException.Disconnected("lost");
        var unknown = RpcException.Unimplemented(1, 1);
        var unled = RpcException.From(new WetwareException(FailureReason.Unavailable, "no leader"));
        for (var round = 0; round < 80; round++)
        {
            var release = trial.Pick(Release.Current, new("0.9.0", "", 1, 10));
            var source = new Source(release)
            {
                Renews = trial.Chance(),
                Leaves = trial.Chance(),
                Owner = { RetriesQueries = trial.Chance(0.7) },
            };
            var failure = trial.Pick(lost, lost, unknown, unled, new("refused"));
            trial.Some([trial.Pick("lost", "disposed")]).ToList().ForEach(source.Owner.End);
            var attempts = 0;
            var result = await Expect.FailureOfAsync(
                source.AskAsync(_ => attempts++ == 0 ? Task.FromException<int>(failure) : Task.FromResult(0), default)
            );
            var isRepeated = failure == lost ? source.Renews : failure == unled && source.Leaves;
            var isExplained = failure == lost ? source.Owner.EndReason == "disposed" : failure == unknown && release != Release.Current;
            Expect.That(isRepeated ? result is null : failure == (isExplained ? result?.InnerException : result));
            var isLate = trial.Chance(0.3);
            var waits = source.Owner.RetriesQueries && failure == unled && !isLate;
            Expect.Equal(
                waits,
                await source.RetryQueryAsync(failure, Stopwatch.GetTimestamp() - (isLate ? 999 * Stopwatch.Frequency : 0), default)
            );
        }

        await CancelsAsync(static stop => new Source(Release.Current).AskAsync(static _ => new TaskCompletionSource<int>().Task, stop));
    }

    private static async Task<string> CallAsync(Capability service)
    {
        var request = new Wire.Consensus.Client(service).SteerRequest();
        request.Params.Group = 5;
        using var answer = request.Send();
        return (await answer).Note.ToString();
    }

    private sealed class Echo(string name) : Wire.Consensus.IServer
    {
        public ValueTask SteerAsync(CallContext<Wire.Consensus.SteerParams.Reader, Wire.Consensus.SteerResults.Builder> call)
        {
            call.Results.SetNote($"{name} {call.Params.Group}");
            return default;
        }
    }

    private sealed class Source(Release release) : ISessionSource
    {
        public GrantedServices Current { get; } =
            new(
                HeldSession.Make(wire =>
                {
                    release.Write(wire.InitLocal().InitRelease());
                    SessionParts.Fill(wire, static name => Capability.Serve(new Echo(name)));
                    var extra = wire.InitExtra(1)[0];
                    extra.SetName("extra");
                    extra.SetCapability(Capability.Serve(new Echo("extra")));
                }),
                new()
            );

        public SessionOwner Owner { get; } = new();

        public bool Renews { get; init; }

        public bool Leaves { get; init; }

        public ValueTask<bool> RenewAsync(GrantedServices lost, CancellationToken cancellationToken) => new(Renews);

        public Task<bool> LeavesAsync(GrantedServices unavailable, CancellationToken cancellationToken) => Task.FromResult(Leaves);
    }
}
