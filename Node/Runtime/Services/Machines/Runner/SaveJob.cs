using System.Buffers;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Takes a snapshot of a running application state machine, and synchronizes the two threads involved. The thread that writes the snapshot
/// waits until the machine's thread has applied all earlier entries. The machine's thread then waits until the state is written, unless the
/// machine has captured a copy.
/// </summary>
/// <param name="saver">Writes and verifies the snapshot.</param>
/// <param name="saved">Called with the size of the snapshot in bytes.</param>
internal sealed class SaveJob(MachineSaver saver, Action<long> saved) : IMachineJob, IStateCapture
{
    private readonly TaskCompletionSource<Func<IBufferWriter<byte>?, long>> _reached = new();
    private readonly TaskCompletionSource _written = new();

    /// <summary>Completes when the thread that writes the snapshot no longer uses the machine.</summary>
    public Task Written => _written.Task;

    public bool BlocksCommands => true;

    public void Run(MachineCore core)
    {
        if (core.Divergence is { IsOutvoted: true } divergence)
        {
            Fail($"a replica that differs from the others saves no state: {divergence.Finding}");
        }

        if (_reached.Task.IsCompleted)
        {
            return;
        }

        MachineSnapshot snapshot;
        try
        {
            snapshot = core.Capture();
        }
        catch (Exception failure)
        {
            // Fail only the snapshot. The machine can continue, because its state is unchanged and the log still has all entries.
            Fail(saver.FailSave(failure).Message);
            return;
        }

        if (_reached.TrySetResult(output => saver.Save(core.Machine, snapshot, output, Dispose)) && !snapshot.IsCopy)
        {
            Written.Wait();
        }
    }

    public void Fail(string reason) => _reached.TrySetResult(_ => throw new IOException(reason));

    public void WriteTo(IBufferWriter<byte> output)
    {
        saved(Save(output));
        StoredMachine.WriteEntries(output, []);
    }

    /// <summary>Blocks until the state is saved and verified, and returns its size.</summary>
    /// <param name="output">Receives it; null for a trial.</param>
    /// <exception cref="IOException">The snapshot must not be used.</exception>
    public long Save(IBufferWriter<byte>? output)
    {
        try
        {
            return _reached.Task.Result(output);
        }
        finally
        {
            Dispose();
        }
    }

    public void Dispose() => _written.TrySetResult();
}
