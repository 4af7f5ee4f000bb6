using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Detects data that an application's state machine loses when it loads a snapshot, if it has no digest (state hash) to check: it saves the
/// loaded state again, and compares the two snapshots.
/// </summary>
internal static class RoundTripCheck
{
    /// <summary>Reads a snapshot into a new replica.</summary>
    /// <returns>
    /// A description of the data that was lost from an earlier version's snapshot; null if no loss was found. Such a loss is not an error,
    /// because a new version may drop data on purpose.
    /// </returns>
    /// <exception cref="MachineStoppedException">
    /// This build cannot load the snapshot, or loses a property from a snapshot of the same version.
    /// </exception>
    public static string? Restore(MachineRegistration registration, MachineCore core, Stream snapshot, ulong? digest)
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
