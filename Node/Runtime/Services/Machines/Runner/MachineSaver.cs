using System.Buffers;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Writes and verifies the snapshots of a running application state machine, one at a time. Invariant: a snapshot is completed only if all
/// of it was written and its verification has not failed. Otherwise, the log that it would replace stays. The properties are safe for
/// concurrent use.
/// </summary>
/// <param name="registration">The machine.</param>
/// <param name="failed">Called when <see cref="Fault"/> has been set.</param>
/// <param name="logger">Logs failures.</param>
/// <param name="stop">Canceled when the replica has ended.</param>
internal sealed class MachineSaver(MachineRegistration registration, Action failed, ILogger logger, CancellationToken stop)
{
    private long _written;
    private long _lastBytes;

    /// <summary>Why the last snapshot has failed, if the application is at fault; otherwise null.</summary>
    public MachineFault? Fault { get; private set; }

    /// <summary>Whether the last snapshot was too large to be verified.</summary>
    public bool IsUnverified { get; private set; }

    /// <summary>The bytes of all snapshots so far.</summary>
    public long Written => Volatile.Read(ref _written);

    public StateVerifier Verifier { get; } = new(registration, logger);

    /// <summary>Records a value that a snapshot would lose as the <see cref="Fault"/>. Returns the exception for the snapshot.</summary>
    public IOException FailValue(string loss) =>
        Fail(
            new(ConditionKind.MachineSnapshotInvalid, $"machine '{registration.Name}' takes no snapshot, because {loss}")
            {
                IsOfValue = true,
            },
            cause: null
        );

    /// <summary>Writes the first section of a <see cref="StoredMachine"/>, and returns its size.</summary>
    /// <param name="running">The instance that is saved.</param>
    /// <param name="snapshot">Its state.</param>
    /// <param name="output">Receives the section; null for a trial, which also tries the switch to the build's version.</param>
    /// <param name="written">
    /// Called once the state is written, so that the instance can apply entries again. The verification may still be running.
    /// </param>
    /// <exception cref="IOException">The snapshot must not be used.</exception>
    public long Save(IReplicatedMachine running, MachineSnapshot snapshot, IBufferWriter<byte>? output, Action written)
    {
        var bytesMax = Verifier.BytesMax;
        using var reload =
            _lastBytes < bytesMax
                ? new SnapshotPipe(
                    input => Verifier.Reload(running, input, snapshot.Digest, output is null ? TrySwitch : null),
                    bytesMax,
                    stop
                )
                : null;
        using var section = new ChunkWriter(output, chunk =>
        {
            stop.ThrowIfCancellationRequested();
            Interlocked.Add(ref _written, chunk.Length);
            reload?.Add(chunk);
        });
        Exception? invalid;
        try
        {
            snapshot.Write(section);
            section.End();
            written();
            invalid = reload?.Finish();
        }
        catch (Exception failure)
        {
            throw section.HasOutputFailed || stop.IsCancellationRequested ? new IOException(failure.Message, failure) : FailSave(failure);
        }

        if (invalid is MachineStoppedException { Kind: ConditionKind.MachineStopped } stopped)
        {
            throw Fail(new(stopped.Kind, stopped.Message), stopped.InnerException);
        }

        if (invalid is not null)
        {
            var why =
                invalid is MachineStoppedException
                    ? invalid.Message
                    : $"machine '{registration.Name}' cannot load its snapshot: {MachineText.Describe(invalid)}";
            throw Fail(new(ConditionKind.MachineSnapshotInvalid, $"a new snapshot is discarded, because {why}"), invalid.InnerException);
        }

        // The application's Save may have swallowed an exception of the output. Ending the section must have thrown it again.
        Invariant.Check(!section.HasOutputFailed);
        Fault = null;
        IsUnverified = bytesMax > 0 && reload is not { HasGivenUp: false };
        return _lastBytes = section.Length;
    }

    /// <summary>
    /// Records that the application's code has thrown while it saved its state. Returns the exception that aborts the snapshot.
    /// </summary>
    public IOException FailSave(Exception failure) =>
        Fail(
            new(ConditionKind.MachineSaveFailed, $"machine '{registration.Name}' cannot save its state: {MachineText.Describe(failure)}"),
            failure
        );

    /// <summary>
    /// Tries the switch to this build's version on a copy of the state, and saves the result. The real switch is a committed entry: if it
    /// fails, it stops all replicas, and cannot be undone.
    /// </summary>
    private void TrySwitch(MachineCore copy)
    {
        if (copy.Version == registration.Version)
        {
            return;
        }

        try
        {
            // Timers that are due fire in a tick first, so that a failure in one of them is not blamed on the switch.
            copy.Apply(copy.Applied.Next, copy.Clock, new MachineRequest(MachineRequestKind.Tick).Encode());
            copy.Apply(copy.Applied.Next, copy.Clock, MachineRequests.Switch(registration.Version).Encode());
            if (copy.Refusal is var (index, finding) && index == copy.Applied)
            {
                // The machine's OnVersion has ended early, because it asked for an invalid effect. The real switch would then continue with
                // a half-migrated state, so fail the trial.
                throw new InvalidOperationException(finding);
            }

            new MachineSaver(registration, static () => { }, NullLogger.Instance, stop).Save(
                copy.Machine,
                copy.Capture(),
                null,
                static () => { }
            );
        }
        catch (Exception failure)
        {
            var why = failure is MachineStoppedException { InnerException: { } thrown } ? MachineText.Describe(thrown) : failure.Message;
            throw new MachineStoppedException(
                $"machine '{registration.Name}' has failed a trial of the switch to version {registration.Version}: {why}",
                failure
            );
        }
    }

    private IOException Fail(MachineFault fault, Exception? cause)
    {
        if (Fault?.Kind != fault.Kind)
        {
            Log.SaveFailed(logger, fault.Message, cause);
        }

        Fault = fault;
        failed();
        return new(fault.Message, cause);
    }
}
