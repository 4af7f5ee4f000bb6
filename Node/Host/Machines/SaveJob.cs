using System.Buffers;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Queue.Applications;
using Wetware.Raft.Log;

namespace Wetware.Host.Machines;

/// <summary>
/// A snapshot of a running machine. Its writer waits until the machine's thread has applied the entries before it. That thread then waits
/// for the writer, unless the machine has captured a copy.
/// </summary>
/// <param name="name">The name of the machine.</param>
/// <param name="saved">Learns the size of the snapshot.</param>
internal sealed class SaveJob(string name, Action<long> saved) : IMachineJob, IStateCapture
{
    private readonly TaskCompletionSource<Action<Stream>> _reached = new();
    private readonly TaskCompletionSource _written = new();

    public void Run(MachineCore core)
    {
        var isCopy = true;
        try
        {
            _reached.TrySetResult(core.Capture(out isCopy));
        }
        catch (Exception failure)
        {
            // The state is unchanged, and the log is complete without the snapshot.
            Fail(Describe(failure));
        }

        if (!isCopy)
        {
            _written.Task.Wait();
        }
    }

    public void Fail(string reason) => _reached.TrySetResult(_ => throw new IOException(reason));

    public void WriteTo(IBufferWriter<byte> output)
    {
        try
        {
            using var section = new ChunkWriter(output);
            _reached.Task.Result(section);
            section.End();
            saved(section.Length);
        }
        catch (Exception failure) when (failure is not (IOException or LogException))
        {
            throw new IOException(Describe(failure), failure);
        }
        finally
        {
            Dispose();
        }

        StoredMachine.WriteEntries(output, []);
    }

    public void Dispose() => _written.TrySetResult();

    private string Describe(Exception failure) => $"machine '{name}' cannot save its state: {failure.GetType().Name}: {failure.Message}";
}
