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
/// <param name="failed">Called when <see cref="Fault"/> or <see cref="IsInDoubt"/> has been set.</param>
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

    /// <summary>Whether the last snapshot could be neither proved whole nor refused. A trial, which compares in place, decides.</summary>
    public bool IsInDoubt { get; private set; }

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

    /// <summary>Writes the first section of a <see cref="StoredMachine"/>.</summary>
    /// <param name="running">The instance that is saved.</param>
    /// <param name="snapshot">Its state.</param>
    /// <param name="check">The comparison of fields that has yet to be done, if any.</param>
    /// <param name="output">Receives the section; null for a trial, which also tries the switch to the build's version.</param>
    /// <param name="written">
    /// Called once the state is written, so that the instance can apply entries again. The verification may still be running.
    /// </param>
    /// <returns>The size of the section; null if <see cref="IsInDoubt"/> has been set, and nothing was written.</returns>
    /// <exception cref="IOException">The snapshot must not be used.</exception>
    public long? Save(IReplicatedMachine running, MachineSnapshot snapshot, FieldCheck? check, IBufferWriter<byte>? output, Action written)
    {
        var bytesMax = Verifier.BytesMax;
        var reload = _lastBytes < bytesMax ? new SnapshotBuffer(bytesMax) : null;
        var held = check is { Copy: null } && output is not null ? new HeldOutput(output) : null;
        var comparedEnd = long.MaxValue;
        var length = 0L;
        using var section = new ChunkWriter(held ?? output, Observe);
        Exception? unsaved = null;
        Exception? invalid = null;
        var isProved = false;
        try
        {
            var digest = snapshot.WriteHead(section);
            var head = section.Length;
            comparedEnd = head + (check?.BytesMax ?? 0);
            snapshot.WriteState(section);
            section.End();
            written();
            Verifier.StateBytes = section.Length - head;
            invalid = reload?.Load(input => Verifier.Reload(running, input, digest, CheckLoaded), stop);
            if (invalid is not null)
            {
                // A load that the stop has cut short says nothing about the snapshot.
                stop.ThrowIfCancellationRequested();
            }
        }
        catch (Exception failure) when (section.HasOutputFailed || stop.IsCancellationRequested)
        {
            throw new IOException(failure.Message, failure);
        }
        catch (Exception failure)
        {
            unsaved = failure;
        }

        if (check is not null && length <= comparedEnd && !isProved && !TryJudge(check))
        {
            return null;
        }

        if (unsaved is not null)
        {
            throw FailSave(unsaved);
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
        held?.Release();
        Fault = null;
        IsInDoubt = false;
        IsUnverified = bytesMax > 0 && reload is not { HasGivenUp: false };
        return _lastBytes = section.Length;

        void Observe(ReadOnlySpan<byte> chunk)
        {
            stop.ThrowIfCancellationRequested();
            Interlocked.Add(ref _written, chunk.Length);
            reload?.Add(chunk);
            length += chunk.Length;
            if (length > comparedEnd)
            {
                held?.ReleaseAtNextWrite();
            }
        }

        void CheckLoaded(MachineCore loaded)
        {
            isProved = check is not null && length <= comparedEnd && loaded.Codec is { } objects && check.Proves(objects);
            if (output is null)
            {
                TrySwitch(loaded);
            }
        }
    }

    /// <summary>
    /// Records that the application's code has thrown while it saved its state. Returns the exception that aborts the snapshot.
    /// </summary>
    public IOException FailSave(Exception failure) =>
        Fail(
            new(ConditionKind.MachineSaveFailed, $"machine '{registration.Name}' cannot save its state: {MachineText.Describe(failure)}"),
            failure
        );

    /// <summary>Decides about a state whose fields may not have come back. Returns false if it has changed since, so that nobody can.</summary>
    /// <exception cref="IOException">The snapshot would lose a value.</exception>
    private bool TryJudge(FieldCheck check)
    {
        if (check.Copy is { } copy)
        {
            return Verifier.CompareCopy(copy, check.BytesMax) is { } loss ? throw FailValue(loss) : true;
        }

        Verifier.ComparesInPlace |= !check.IsSkipped;
        Verifier.StateBytes = 0;
        IsInDoubt = true;
        failed();
        return false;
    }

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
                check: null,
                output: null,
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
        IsInDoubt = false;
        failed();
        return new(fault.Message, cause);
    }
}
