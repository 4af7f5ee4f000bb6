using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Takes a snapshot of a running application state machine, and synchronizes the two threads involved. The thread that writes the snapshot
/// waits until the machine's thread has applied all earlier entries. The machine's thread then waits until the state is written, unless the
/// machine has captured a copy.
/// </summary>
/// <param name="saver">Writes and verifies the snapshot.</param>
/// <param name="saved">Called with the bytes of the saved state, and with those of its idempotency records.</param>
/// <param name="history">
/// Takes the place of a state that is <see cref="MachineSaver.IsInDoubt"/>: the last saved state, and the entries since. Null for a trial.
/// </param>
internal sealed class SaveJob(MachineSaver saver, Action<long, long> saved, IStateCapture? history) : IMachineJob, IStateCapture
{
    private readonly TaskCompletionSource<Func<IBufferWriter<byte>?, long?>> _reached = new();
    private readonly TaskCompletionSource _written = new();
    private readonly Lock _gate = new();

    // The captured chunks of idempotency records, which this job keeps from being deleted; null after its disposal.
    private IStoredBytes[]? _records = [];

    /// <summary>Completes when the thread that writes the snapshot no longer uses the machine.</summary>
    public Task Written => _written.Task;

    public bool BlocksCommands => true;

    /// <summary>Whether the machine has made a copy of its state.</summary>
    public bool IsCopy { get; private set; }

    public void Run(MachineCore core)
    {
        if (core.Doubt is { } divergence)
        {
            Fail($"a replica that differs from the others saves no state: {divergence.Finding}");
        }

        if (_reached.Task.IsCompleted || !TryCall(() => core.Codec?.Copy(), out var copy))
        {
            return;
        }

        if (saver.Verifier.BeforeSnapshot(core, copy, mayDefer: history is not null, out var check) is { } loss)
        {
            Fail(saver.FailValue(loss).Message);
            return;
        }

        if (!TryCall(() => core.Capture(copy), out var snapshot))
        {
            return;
        }

        IsCopy = snapshot.IsCopy;
        lock (_gate)
        {
            if (_records is not null)
            {
                _records = Array.ConvertAll(core.Records.Capture(), static chunk => (chunk as RecordFile)?.Share() ?? chunk);
            }
        }

        if (_reached.TrySetResult(output => saver.Save(core.Machine, snapshot, check, output, ReleaseMachine)) && !IsCopy)
        {
            Written.Wait();
        }
    }

    public void Fail(string reason) => _reached.TrySetResult(_ => throw new IOException(reason));

    public void WriteTo(IBufferWriter<byte> output)
    {
        if (Save(output) is not { } bytes)
        {
            (history ?? throw new IOException("the state could not be verified")).WriteTo(output);
            return;
        }

        var records = _records ?? throw new IOException("the snapshot has been abandoned");
        StoredRecords.Write(output, records);
        saved(bytes, records.Sum(static chunk => chunk.Length));
        StoredMachine.WriteEntries(output, []);
    }

    /// <summary>Blocks until the state is saved and verified, and returns its size; null if it is in doubt.</summary>
    /// <param name="output">Receives it; null for a trial.</param>
    /// <exception cref="IOException">The snapshot must not be used.</exception>
    public long? Save(IBufferWriter<byte>? output)
    {
        try
        {
            return _reached.Task.Result(output);
        }
        finally
        {
            ReleaseMachine();
        }
    }

    public void Dispose()
    {
        ReleaseMachine();
        history?.Dispose();
        lock (_gate)
        {
            Array.ForEach(_records ?? [], static chunk => chunk.Dispose());
            _records = null;
        }
    }

    /// <summary>Fails only the snapshot if the application throws. Its state is unchanged, and the log still has all entries.</summary>
    private bool TryCall<T>(Func<T> call, [MaybeNullWhen(false)] out T result)
    {
        try
        {
            result = call();
            return true;
        }
        catch (Exception failure)
        {
            Fail(saver.FailSave(failure).Message);
            result = default;
            return false;
        }
    }

    private void ReleaseMachine() => _written.TrySetResult();
}
