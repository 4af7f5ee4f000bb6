using Microsoft.Extensions.Logging;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Checks that a new instance of a machine starts without the state of the running one, and has all of it after it has loaded a snapshot.
/// Only the machine's thread may call it, except for <see cref="Reload"/> and <see cref="BytesMax"/>.
/// </summary>
/// <remarks>
/// It compares by the best evidence that a machine offers: the objects of a JSON machine, the digest, or else a <see cref="JsonCensus"/> of
/// two snapshots. Sharing is checked before any load, which would overwrite the running instance's state if the two shared it.
/// </remarks>
internal sealed class StateVerifier(MachineRegistration registration, ILogger logger)
{
    private SharedStateCheck? _sharing;
    private ulong _nextReview;

    // The last finding in the objects. It stands while the state is too large to be compared.
    private string? _loss;

    /// <summary>
    /// The size of the largest snapshot that is verified. Verification loads a second instance, so both <c>VerifiedSnapshotBytesMax</c> and
    /// the free memory limit this size.
    /// </summary>
    public long BytesMax
    {
        get
        {
            var memory = GC.GetGCMemoryInfo();
            var room = memory.TotalAvailableMemoryBytes - GC.GetTotalMemory(forceFullCollection: false);
            room = Math.Min(room, memory.HighMemoryLoadThresholdBytes - memory.MemoryLoadBytes);
            return Math.Min(registration.VerifiedSnapshotBytesMax, Math.Max(Limits.VerifierBufferBytes, room / Limits.LoadedBytesPerByte));
        }
    }

    /// <summary>Takes the instance that will run, and gives it its saved state if there is one.</summary>
    /// <exception cref="MachineStoppedException">The instances share state, or this build cannot load the snapshot whole.</exception>
    public void Start(MachineCore core, Stream? saved)
    {
        core.Codec?.Warn = problem => Log.MayLoseData(logger, registration.Name, problem);
        _sharing = new(registration, core.Machine);
        if (_sharing.IsTooLarge)
        {
            Log.SharingUnchecked(logger, registration.Name);
        }

        _sharing.Probe();
        if (saved is not null && Restore(core, saved, digest: null) is { } finding)
        {
            Log.Lost(logger, registration.Name, finding);
        }

        _sharing.Observe();
    }

    /// <inheritdoc cref="SharedStateCheck.Observe"/>
    public void AfterEntry() => _sharing?.Observe();

    /// <summary>
    /// Checks a small state after each of the first commands, and then whenever their number has doubled. So a loss shows during
    /// development, and not only at the first snapshot. Returns what a snapshot would lose; null if nothing was found.
    /// </summary>
    public string? AfterBatch(MachineCore core)
    {
        if (core.Commands == 0 || core.Commands < _nextReview)
        {
            return null;
        }

        _nextReview = core.Commands < Limits.ReviewedCommands ? core.Commands + 1 : 2 * core.Commands;
        return CompareObjects(core, Limits.ReviewedBytesMax);
    }

    /// <summary>Returns what a snapshot would lose; null if nothing was found.</summary>
    /// <exception cref="MachineStoppedException">The instances share state.</exception>
    public string? BeforeSnapshot(MachineCore core)
    {
        _sharing?.Verify();
        return CompareObjects(core, Limits.ComparedBytesMax);
    }

    /// <summary>Loads a new snapshot into a second instance, and throws if that does not get the same state.</summary>
    /// <param name="running">The instance that is saved.</param>
    /// <param name="snapshot">Its snapshot.</param>
    /// <param name="digest">Its digest; null if it has none.</param>
    /// <param name="loaded">Checks the second instance further.</param>
    public void Reload(IReplicatedMachine running, Stream snapshot, ulong? digest, Action<MachineCore>? loaded)
    {
        var copy = new MachineCore(registration);
        if (ReferenceEquals(copy.Machine, running))
        {
            // The factory returns the running instance, so the load would overwrite the live state.
            return;
        }

        try
        {
            _ = Restore(copy, snapshot, digest);
            loaded?.Invoke(copy);
        }
        finally
        {
            if (MachineInstance.Dispose(copy.Machine) is { } failure)
            {
                Log.DisposalFailed(logger, registration.Name, failure);
            }
        }
    }

    private string? CompareObjects(MachineCore core, int bytesMax)
    {
        if (core.Codec is { } codec && codec.TryVerify((int)Math.Min(bytesMax, BytesMax), out var loss))
        {
            _loss = loss;
        }

        return _loss;
    }

    /// <summary>Reads a snapshot into a new replica.</summary>
    /// <returns>
    /// A description of the data that was lost from an earlier version's snapshot; null if no loss was found. Such a loss is not an error,
    /// because a new version may drop data on purpose.
    /// </returns>
    /// <exception cref="MachineStoppedException">
    /// This build cannot load the snapshot, or loses a property from a snapshot of the same version.
    /// </exception>
    private string? Restore(MachineCore core, Stream snapshot, ulong? digest)
    {
        if (registration.VerifiedSnapshotBytesMax == 0 || HasDigest(core.Machine))
        {
            core.Restore(snapshot, digest);
            return null;
        }

        var stored = new JsonCensus();
        core.Restore(snapshot, digest, state => new Observed(state, stored));
        if (
            !stored.IsJson
            || core.Codec is { IsWhole: true }
            || HasDigest(core.Machine)
            || TrySave(core) is not { IsJson: true } loaded
            || stored.FindLoss(loaded) is not { } lost
        )
        {
            return null;
        }

        var finding = $"the state at entry {core.Applied} has lost {lost} in Load";
        return core.Version < registration.Version
            ? finding
            : throw MachineCore.CannotLoad(registration, $"{finding}. Load must read all that Save has written, also under a former name");
    }

    private static bool HasDigest(IReplicatedMachine machine)
    {
        try
        {
            return machine.Digest() is not null;
        }
        catch (Exception)
        {
            // The machine has a digest, but cannot compute it before it has loaded a state.
            return true;
        }
    }

    private static JsonCensus? TrySave(MachineCore core)
    {
        try
        {
            var census = new JsonCensus();
            using var output = new ChunkWriter(null, census.Add);
            core.Machine.Save(output, core.Version);
            output.End();
            return census;
        }
        catch (Exception)
        {
            // A Save that throws is reported by the next real snapshot.
            return null;
        }
    }

    private sealed class Observed(Stream input, JsonCensus census) : ChunkedStream
    {
        private readonly byte[] _chunk = new byte[Limits.ChunkBytes];

        protected override ReadOnlyMemory<byte> NextChunk()
        {
            var chunk = _chunk.AsMemory(0, input.Read(_chunk));
            census.Add(chunk.Span);
            return chunk;
        }
    }
}
