using Microsoft.Extensions.Logging;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Checks that a new instance of a machine starts without the state of the running one, and has all of it after it has loaded a snapshot.
/// Only the machine's thread may call it, except for <see cref="Reload"/>, <see cref="CompareCopy"/> and the properties.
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
    private volatile string? _loss;
    private bool _wasTooLarge;

    /// <summary>The size of the application's state in the last snapshot.</summary>
    public long StateBytes { get; set; }

    /// <summary>Whether a <see cref="FieldCheck"/> by a hash has been in doubt, so that this machine's states are compared in place.</summary>
    public bool ComparesInPlace { get; set; }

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
            return Math.Min(registration.VerifiedSnapshotBytesMax, Math.Max(Limits.VerifiedBytesMin, room / Limits.LoadedBytesPerByte));
        }
    }

    /// <summary>Takes the instance that will run, and gives it its saved state if there is one.</summary>
    /// <exception cref="MachineStoppedException">The instances share state, or this build cannot load the snapshot whole.</exception>
    public void Start(MachineCore core, Stream? saved)
    {
        core.Codec?.Warn = problem => Log.MayLoseData(logger, registration.Name, problem);
        core.Codec?.WarnOfCopy = problem => Log.CopyUnused(logger, registration.Name, problem);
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
    /// Whether <see cref="Review"/> is due: after each of the first commands while the state is small, and then whenever their number has
    /// doubled. So a loss shows during development, and not only at the first snapshot.
    /// </summary>
    public bool IsReviewDue(MachineCore core) => core is { Codec: not null, Commands: > 0 } && core.Commands >= _nextReview;

    /// <summary>Checks a small state. Returns what a snapshot would lose; null if nothing was found.</summary>
    public string? Review(MachineCore core)
    {
        var loss = CompareObjects(core, StateBytes > Limits.ReviewedBytesMax ? 0 : Limits.ReviewedBytesMax);
        _nextReview = core.Commands < Limits.ReviewedCommands && !_wasTooLarge ? core.Commands + 1 : 2 * core.Commands;
        return loss;
    }

    /// <summary>Does the checks that need the running instance. Returns what a snapshot would lose; null if nothing was found.</summary>
    /// <param name="core">That instance.</param>
    /// <param name="copy">The application's copy of its objects, if it has made one.</param>
    /// <param name="mayDefer">Whether the snapshot has something to fall back on, if <paramref name="deferred"/> ends in doubt.</param>
    /// <param name="deferred">The comparison that remains to be done after the load; null if there is none.</param>
    /// <exception cref="MachineStoppedException">The instances share state.</exception>
    public string? BeforeSnapshot(MachineCore core, IObjectState? copy, bool mayDefer, out FieldCheck? deferred)
    {
        _sharing?.Verify();
        deferred = null;
        var bytesMax = (int)Math.Min(Limits.ComparedBytesMax, BytesMax);
        if (_loss is not null || bytesMax == 0 || core.Codec is not { CanHashFields: true } codec)
        {
            return CompareObjects(core, bytesMax);
        }

        if (copy is not null || StateBytes > bytesMax)
        {
            deferred = new(bytesMax, copy, Hash: null) { IsSkipped = copy is null };
            return null;
        }

        if (!mayDefer || ComparesInPlace)
        {
            return CompareObjects(core, bytesMax);
        }

        deferred = new(bytesMax, Copy: null, codec.HashFields(bytesMax));
        return null;
    }

    /// <summary>Returns what a snapshot of a copy would lose; null if nothing was found.</summary>
    public string? CompareCopy(IObjectState copy, int bytesMax) => copy.TryVerify(bytesMax, out var loss) ? _loss = loss : null;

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
            _wasTooLarge = false;
        }
        else
        {
            _wasTooLarge = true;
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
