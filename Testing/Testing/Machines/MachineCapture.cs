using System.Buffers;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>
/// A snapshot of a user's state machine. If the machine hands out a copy of its state, that copy is serialized as late as possible, which
/// exposes a copy that later commands change. Otherwise, the state is serialized at once.
/// </summary>
internal sealed class MachineCapture : IStateCapture
{
    private readonly Lazy<byte[]> _bytes;

    /// <exception cref="MachineStoppedException">The machine has thrown.</exception>
    public MachineCapture(MachineCore core)
    {
        core.CheckInvariants();

        // The simulator creates each Raft group from an initial snapshot. That snapshot is empty, because the state machine has no version
        // yet, and must not be asked to save itself.
        var (write, isCopy) = core.Applied == default ? (static _ => { }, false) : Guard(() => (core.Capture(out var copies), copies));
        _bytes = new(() =>
            Guard(() =>
            {
                using var output = new MemoryStream();
                write(output);
                return output.ToArray();
            })
        );
        IsCopy = isCopy;
        _ = isCopy ? null : _bytes.Value;
    }

    public bool IsCopy { get; }

    public byte[] Bytes => _bytes.Value;

    /// <exception cref="MachineStoppedException">The machine has thrown.</exception>
    public static MachineCore Load(MachineRegistration registration, byte[] snapshot)
    {
        using var input = new MemoryStream(snapshot, writable: false);
        return snapshot.Length == 0 ? new(registration) : MachineCore.Load(registration, input);
    }

    /// <summary>
    /// The part of a snapshot that the user's state machine writes, without the data that Wetware adds, such as timers and sessions.
    /// </summary>
    public static byte[] StateOf(MachineCore core) =>
        Guard(() =>
        {
            using var output = new MemoryStream();
            (core.Machine.Capture(core.Version) ?? (stream => core.Machine.Save(stream, core.Version)))(output);
            return output.ToArray();
        });

    public void WriteTo(IBufferWriter<byte> output) => output.Write(Bytes);

    public void Dispose()
    {
        // Nothing to release: the capture holds only managed memory.
    }

    // Wraps the machine's exceptions, because the simulated node would take an IOException for a fault of its disk.
    private static T Guard<T>(Func<T> save)
    {
        try
        {
            return save();
        }
        catch (Exception failure)
        {
            throw new MachineStoppedException(
                $"the machine cannot save its snapshot: {failure.GetType().Name}: {failure.Message}",
                failure
            );
        }
    }
}
