using Orleans.Serialization.Serializers;
using Orleans.Storage;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Orleans;

/// <summary>
/// Stores each state of a grain in one replicated key, which it writes by compare-and-swap. A <see cref="LargeState"/> can have further
/// keys.
/// </summary>
internal sealed class GrainStorage(KeyStore store, IGrainStorageSerializer serializer, IActivatorProvider activators) : IGrainStorage
{
    private const int ReadAttemptsMax = 20;

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var key = KeyOf(stateName, grainId);
        for (var attempt = 0; attempt < ReadAttemptsMax; attempt++)
        {
            if (await store.GetAsync(key, cancellationToken).ConfigureAwait(false) is not { } entry)
            {
                Reset(grainState);
                return;
            }

            var further = LargeState.CountFurther(entry.Value.Span);
            var parts =
                further == 0
                    ? []
                    : await Task.WhenAll(PartKeys(key, further).Select(part => store.GetAsync(part, cancellationToken)))
                        .ConfigureAwait(false);

            // The parts belong to one write only if they have the same revision, as all keys of a transaction do.
            if (
                Array.TrueForAll(parts, part => part?.Revision == entry.Revision)
                && LargeState.Join([entry.Value, .. parts.Select(static part => part!.Value)]) is { } value
            )
            {
                grainState.State = serializer.Deserialize<T>(new BinaryData(value));
                grainState.ETag = ETag.Of(entry.Revision, further);
                grainState.RecordExists = true;
                return;
            }
        }

        throw new OrleansException(
            $"state '{stateName}' of grain {grainId} changed during each of {ReadAttemptsMax} reads, or Wetware key '{key}' has lost a part"
        );
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var value = serializer.Serialize(grainState.State).ToMemory();
        var parts = LargeState.Split(value)
            ?? throw new OrleansException(
                $"state '{stateName}' of grain {grainId} has {value.Length} bytes, and Wetware stores at most {LargeState.BytesMax}, "
                    + $"or {LargeState.PartsMax * QueueLimits.ValueBytesMax} after compression. "
                    + "The stored state is unchanged. Split it among several states or grains"
            );
        var key = KeyOf(stateName, grainId);
        var (expected, former) = ETag.Split(grainState.ETag);
        var revision =
            parts.Length == 1 && former == 0
                ? await store.TryPutAsync(key, parts[0], expected, cancellationToken).ConfigureAwait(false)
                : await store
                    .TryReviseAsync(key, expected, change => Replace(change, key, parts, former), cancellationToken)
                    .ConfigureAwait(false)
                    ?? 0;
        grainState.ETag = revision > 0 ? ETag.Of(revision, parts.Length - 1) : throw Conflict(stateName, grainId, grainState.ETag);
        grainState.RecordExists = true;
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var key = KeyOf(stateName, grainId);
        var (expected, former) = ETag.Split(grainState.ETag);
        if (!await store.TryCommitAsync(key, expected, change => Replace(change, key, [], former), cancellationToken).ConfigureAwait(false))
        {
            throw Conflict(stateName, grainId, grainState.ETag);
        }

        Reset(grainState);
    }

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        WriteStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ClearStateAsync(stateName, grainId, grainState, CancellationToken.None);

    private static IEnumerable<string> PartKeys(string key, int further) => Enumerable.Range(1, further).Select(part => $"{key}/{part}");

    /// <summary>Writes the parts of a state, and deletes the leftover parts if the previous state had more.</summary>
    private static void Replace(QueueTransaction change, string key, ReadOnlyMemory<byte>[] parts, int formerFurther)
    {
        foreach (var (i, name) in PartKeys(key, Math.Max(parts.Length - 1, formerFurther)).Prepend(key).Index())
        {
            _ = i < parts.Length ? change.Put(name, parts[i]) : change.Delete(name);
        }
    }

    private static InconsistentStateException Conflict(string stateName, GrainId grain, string? etag) =>
        new($"state '{stateName}' of grain {grain} has changed since it was read (ETag {etag ?? "none"})");

    private string KeyOf(string stateName, GrainId grain) => $"{store.Root}state/{KeySegment.Of(grain)}/{KeySegment.Of(stateName)}";

    private void Reset<T>(IGrainState<T> state)
    {
        state.State = activators.GetActivator<T>().Create();
        state.ETag = null;
        state.RecordExists = false;
    }
}
