using Wetware.Client.Serialization;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Finds out whether the instances of an application's state machine share state. For example, a counter is 0 at the start, and one
/// instance gets to 1. If another then has 1 too, the counter is outside the instances. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// Shared objects as such prove nothing: a logger or a price list is no state. So sharing is reported only if a change in one instance
/// shows up in another.
/// </remarks>
internal sealed class SharedStateCheck
{
    /// <summary>After this many entries without a visible change of the state, <c>Observe</c> stops looking for one.</summary>
    private const int EntriesMax = 10_000;

    /// <summary>
    /// The maximum bytes of a new instance's snapshot. If it is larger and the machine has no digest, nothing is checked.
    /// </summary>
    private const int InitialBytesMax = 16 << 20;

    /// <summary>
    /// A later snapshot that exceeds twice the initial size by this many bytes counts as different, and is not read to its end.
    /// </summary>
    private const int GrownBytesMin = 16 << 10;

    /// <summary>
    /// <c>Probe</c> and <c>Observe</c> each stop after comparing this many bytes of snapshots, so that they add little delay if the state
    /// is large.
    /// </summary>
    private const int ComparedBytesMax = 256 << 20;

    /// <summary>The most variants (artificial changes of the initial state) that <see cref="Probe"/> tries.</summary>
    private const int VariantsMax = 256;

    private readonly MachineRegistration _registration;
    private readonly IReplicatedMachine _running;

    // The state of a new instance; null if sharing cannot be checked.
    private State? _initial;

    // The snapshot of a new JSON machine. Its digest is relative to a new state, so it hides what all new states share.
    private readonly State? _initialObjects;
    private readonly int _savedBytesMax = InitialBytesMax;
    private readonly int _comparisonsMax;
    private int _entriesLeft;

    /// <param name="registration">The machine.</param>
    /// <param name="running">The instance that this replica will run, still in its initial state.</param>
    public SharedStateCheck(MachineRegistration registration, IReplicatedMachine running)
    {
        _registration = registration;
        _running = running;

        // This check creates further instances. Skip it if the verification of snapshots is turned off, because the application may then
        // rely on having one instance at a time.
        var state = registration.VerifiedSnapshotBytesMax > 0 ? TryRead(running) : null;
        IsTooLarge = state is { IsLarge: true };
        _initial = IsTooLarge ? null : state;
        var bytes = _initial?.Saved.Length ?? 0;
        _savedBytesMax = (2 * bytes) + GrownBytesMin;
        _comparisonsMax = ComparedBytesMax / Math.Max(1, bytes);
        _entriesLeft = Math.Min(EntriesMax, _comparisonsMax);
        if (_initial is { Digest: not null } && IsJson && TrySave(running) is { IsLarge: false } objects)
        {
            _initialObjects = objects;
        }
    }

    /// <summary>Whether nothing is checked, because a new instance has no digest (state hash) and a very large snapshot.</summary>
    public bool IsTooLarge { get; }

    private bool IsJson => _running is IObjectMachine { Codec: not null };

    /// <summary>
    /// Looks for state in static fields and in objects that all instances are given, such as singleton services. Must be called first,
    /// before a command changes that state. A JSON machine is left to <see cref="Observe"/>, because loading a variant would run the
    /// constructors and setters of its types on invented values.
    /// </summary>
    /// <exception cref="MachineStoppedException">The instances share state.</exception>
    public void Probe() => Check(FindsOutsideState);

    /// <summary>
    /// Called after each load and entry, before any caller sees the result. At the first change of the state, it checks that a new instance
    /// has not changed too. That finds sharing which <see cref="Probe"/> cannot see.
    /// </summary>
    /// <inheritdoc cref="Probe" path="/exception"/>
    public void Observe()
    {
        if (_initial is null || _entriesLeft == 0)
        {
            return;
        }

        _entriesLeft--;
        if (!_initial.Matches(TryRead(_running)))
        {
            _entriesLeft = 0;
            Verify();
        }
    }

    /// <summary>
    /// Checks that a new instance still has the initial state. It is repeated because a shared part of the state may change for the first
    /// time long after the start.
    /// </summary>
    /// <inheritdoc cref="Probe" path="/exception"/>
    public void Verify() =>
        Check(second =>
            HasChanged(second, _initial!, TryRead) || (_initialObjects is not null && HasChanged(second, _initialObjects, TrySave))
        );

    private void Check(Func<IReplicatedMachine, bool> findsSharing)
    {
        if (_initial is not null && WithNew(findsSharing))
        {
            throw new MachineStoppedException(
                $"machine '{_registration.Name}' has stopped: its instances share their state. Each instance must own all of its state, "
                    + "because snapshots are loaded into new ones; keep none in a singleton service or a static field, "
                    + "and read it with ReadMachineAsync"
            );
        }
    }

    private bool FindsOutsideState(IReplicatedMachine second)
    {
        if (_initial!.Digest is not null && TryRead(second)?.Digest != _initial.Digest)
        {
            // Two new instances have different digests, so digests cannot show sharing. The verification of snapshots reports that fault.
            _initial = null;
            return false;
        }

        if (IsJson)
        {
            return false;
        }

        foreach (var changed in StateVariants.Read(second, _running, TrySave).Take(Math.Min(VariantsMax, _comparisonsMax)))
        {
            // State is shared if loading the variant into a third instance changes the running one to match. A timestamp in the snapshot
            // cannot cause a false match, because the running instance is saved after the variant was, and differs before the load.
            if (
                changed is { IsLarge: false }
                && TrySave(_running) is { IsLarge: false } before
                && !before.Matches(changed)
                && WithNew(third => Load(third, changed) && changed.Matches(TrySave(_running)))
            )
            {
                // Load the state from before the probe, which restores the shared object. The application may still read that object.
                _ = WithNew(fourth => Load(fourth, before));
                return true;
            }
        }

        return false;
    }

    private bool HasChanged(IReplicatedMachine second, State initial, Func<IReplicatedMachine, State?> read)
    {
        if (read(second) is not { } fresh || fresh.Matches(initial))
        {
            return false;
        }

        if (initial.Digest is not null)
        {
            return fresh.Digest is not null;
        }

        // The snapshots may differ only by a timestamp. So sharing needs more evidence: a change of length that is not just digits, or a
        // load that turns another new instance back to the initial state.
        var hasGrown =
            fresh.IsLarge
            || (
                fresh.Saved.Length != initial.Saved.Length
                && fresh.LengthWithoutDigits != initial.LengthWithoutDigits
                && fresh.Matches(read(_running))
            );
        return hasGrown || (Load(second, initial) && WithNew(third => initial.Matches(read(third))));
    }

    /// <summary>
    /// Evaluates a predicate on a new instance, and then disposes of the instance. Returns false if none can be created, or the machine
    /// throws.
    /// </summary>
    private bool WithNew(Func<IReplicatedMachine, bool> holds)
    {
        IReplicatedMachine? other = null;
        try
        {
            // Skip the check if the application's factory returns the running instance. The verification of snapshots skips that case too.
            other = _registration.Create() is var made && !ReferenceEquals(made, _running) ? made : null;
            return other is not null && holds(other);
        }
        catch (Exception)
        {
            // The trial of a snapshot reports an instance that cannot be made or loaded.
            return false;
        }
        finally
        {
            _ = MachineInstance.Dispose(other);
        }
    }

    private bool Load(IReplicatedMachine machine, State state)
    {
        using var input = new MemoryStream(state.Saved, writable: false);
        machine.Load(input, _registration.Version);
        return true;
    }

    /// <summary>The digest, or else the snapshot. Null if the machine cannot describe its state yet.</summary>
    private State? TryRead(IReplicatedMachine machine)
    {
        try
        {
            return machine.Digest() is { } digest ? new(digest, []) : TrySave(machine);
        }
        catch (Exception)
        {
            return null;
        }
    }

    private State? TrySave(IReplicatedMachine machine)
    {
        using var output = new BoundedStream(_savedBytesMax);
        try
        {
            machine.Save(output, _registration.Version);
            return new(Digest: null, output.Bytes.WrittenSpan.ToArray());
        }
        catch (Exception)
        {
            return output.HasOverflowed ? new(Digest: null, [], IsLarge: true) : null;
        }
    }

    private sealed record State(ulong? Digest, byte[] Saved, bool IsLarge = false)
    {
        public int LengthWithoutDigits => Saved.Count(static one => !char.IsAsciiDigit((char)one) && one != '.');

        public bool Matches(State? other) =>
            other is not null && Digest == other.Digest && IsLarge == other.IsLarge && Saved.AsSpan().SequenceEqual(other.Saved);
    }
}
