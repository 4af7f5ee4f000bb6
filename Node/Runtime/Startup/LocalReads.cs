using System.Runtime.ExceptionServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Replication;
using Wetware.Host.Services.Machines;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Startup;

/// <summary>Lets the application read this node's instance of one of its state machines directly, on that machine's thread.</summary>
internal static class LocalReads
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Runs a read, and retries it until the replica can answer, even across restarts of the node. It gives up after the session's
    /// <c>OutageMax</c>.
    /// </summary>
    public static async Task<TResult> ReadAsync<TMachine, TResult>(
        NodeSupervisor node,
        string name,
        Func<TMachine, TResult> read,
        bool isStale,
        CancellationToken stop
    )
        where TMachine : IReplicatedMachine
    {
        TResult result = default!;
        for (Retry? retry = null; ; )
        {
            node.Session.Owner.ThrowIfEnded();
            var run = await node.WhenRunningAsync().WaitAsync(stop).ConfigureAwait(false);
            if (!run.Options.Machines.Any(machine => machine.Name == name))
            {
                throw new WetwareException(FailureReason.NotFound, $"this node has not registered machine '{name}'");
            }

            ExceptionDispatchInfo? thrown;
            try
            {
                retry ??= new(s_pause, run.Options.Time) { Timeout = node.Session.OutageMax };
                thrown = await CallAsync(run.Layers.Groups.Machines.Replicas.Find(name), name, Read, isStale)
                    .WaitAsync(stop)
                    .ConfigureAwait(false);
            }
            catch (WetwareException failure) when (failure is { IsTransient: true, NeedsOperator: false } && !retry!.HasExpired)
            {
                await retry.DelayAsync(stop).ConfigureAwait(false);
                continue;
            }

            thrown?.Throw();
            return result;
        }

        void Read(IReplicatedMachine machine) =>
            result = machine is TMachine typed
                ? read(typed)
                : throw new WetwareException(
                    FailureReason.Invalid,
                    $"machine '{name}' is a {machine.GetType().Name}, not a {typeof(TMachine).Name}"
                );
    }

    /// <summary>
    /// Runs the read on the machine's thread. Its exception is returned instead of thrown, so that it neither stops the machine nor is
    /// retried as an outage.
    /// </summary>
    private static async Task<ExceptionDispatchInfo?> CallAsync(
        (GroupReplica Replica, MachineRunner Runner)? found,
        string name,
        Action<IReplicatedMachine> read,
        bool isStale
    )
    {
        if (
            found is not var (replica, runner)
            || !MachineReplica.IsResponsive(runner)
            || runner.Latest.Version == 0
            || !(isStale || runner.IsChecked)
        )
        {
            throw new WetwareException(
                FailureReason.Unavailable,
                found?.Runner.Fault?.Message ?? $"this node's replica of machine '{name}' is starting, or is behind"
            )
            {
                NeedsOperator = found?.Runner.Fault is not null,
            };
        }

        if (!isStale)
        {
            // A linearizable read barrier: afterwards, the Raft loop has passed all entries up to the read index to the machine's runner,
            // or has stopped that runner.
            await replica.ReadAsync(static () => { }, Resumption.Inline).ConfigureAwait(false);
        }

        return await runner.CallAsync(core => core.Doubt is { } doubt ? Refuse(doubt) : Try(core.Machine)).ConfigureAwait(false);

        ExceptionDispatchInfo Refuse(Divergence doubt) =>
            ExceptionDispatchInfo.Capture(new WetwareException(FailureReason.Unavailable, DivergenceAdvice.Refusal(name, doubt)));

        ExceptionDispatchInfo? Try(IReplicatedMachine machine)
        {
            try
            {
                read(machine);
                return null;
            }
            catch (Exception failure)
            {
                return ExceptionDispatchInfo.Capture(failure);
            }
        }
    }
}
