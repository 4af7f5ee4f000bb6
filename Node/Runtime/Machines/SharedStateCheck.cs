using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Machines;

/// <summary>
/// Finds out whether the instances of a machine share their state, at its first change. For example, a counter is 0 at the start and 1
/// after a command. If a new instance has 1 too, the counter is outside the instances. Not safe for concurrent use.
/// </summary>
internal sealed class SharedStateCheck
{
    /// <summary>A machine whose state seems not to change is given up after so many entries.</summary>
    private const int EntriesMax = 10_000;

    /// <summary>Without a digest, snapshots up to this size are compared.</summary>
    private const int SavedBytesMax = 16 << 10;

    private readonly MachineRegistration _registration;
    private readonly IReplicatedMachine _running;
    private readonly State? _initial;
    private int _entriesLeft;

    /// <param name="registration">The machine.</param>
    /// <param name="running">Its new instance.</param>
    public SharedStateCheck(MachineRegistration registration, IReplicatedMachine running)
    {
        _registration = registration;
        _running = running;

        // Without the verification of snapshots, the application may rely on having one instance at a time.
        _initial = registration.VerifiedSnapshotBytesMax > 0 ? TryRead(running) : null;
        _entriesLeft = _initial is null ? 0 : EntriesMax;
    }

    /// <summary>Called after each load and entry, before a caller learns of it.</summary>
    /// <exception cref="MachineStoppedException">The instances share their state.</exception>
    public void Observe()
    {
        if (_entriesLeft == 0)
        {
            return;
        }

        var now = TryRead(_running);
        if (_initial!.Matches(now))
        {
            _entriesLeft--;
            return;
        }

        _entriesLeft = 0;
        if (now is not null && IsShared(_initial))
        {
            throw new MachineStoppedException(
                $"machine '{_registration.Name}' has stopped: its instances share their state. Each instance must own all of its state, "
                    + "because snapshots are loaded into new ones; keep none in a singleton service or a static field"
            );
        }
    }

    private bool IsShared(State initial)
    {
        IReplicatedMachine? second = null;
        try
        {
            // The verification of snapshots makes the same exception for an application that hands out one instance.
            second = _registration.Create() is var made && !ReferenceEquals(made, _running) ? made : null;
            if (second is null || TryRead(second)?.Matches(TryRead(_running)) != true)
            {
                return false;
            }

            if (initial.Digest is not null)
            {
                return true;
            }

            // Snapshots can also be equal by chance, as with a timestamp in them. Only shared state follows a load back to the start.
            using var input = new MemoryStream(initial.Saved, writable: false);
            second.Load(input, _registration.Version);
            return initial.Matches(TryRead(_running));
        }
        catch (Exception)
        {
            // The trial of a snapshot reports an instance that cannot be made or loaded.
            return false;
        }
        finally
        {
            _ = MachineInstance.Dispose(second);
        }
    }

    /// <summary>Null if the state is too large, or the machine cannot describe it yet.</summary>
    private State? TryRead(IReplicatedMachine machine)
    {
        try
        {
            if (machine.Digest() is { } digest)
            {
                return new(digest, []);
            }

            using var output = new MemoryStream(new byte[SavedBytesMax]);
            output.SetLength(0);
            machine.Save(output, _registration.Version);
            return new(Digest: null, output.ToArray());
        }
        catch (Exception)
        {
            return null;
        }
    }

    private sealed record State(ulong? Digest, byte[] Saved)
    {
        public bool Matches(State? other) => other is not null && Digest == other.Digest && Saved.AsSpan().SequenceEqual(other.Saved);
    }
}
