using Orleans.Serialization.Serializers;
using Orleans.Storage;
using Wetware.Protocol.Queues;

namespace Wetware.Orleans;

/// <summary>One key for each state of a grain, written by compare-and-swap.</summary>
internal sealed class GrainStorage(KeyStore store, IGrainStorageSerializer serializer, IActivatorProvider activators) : IGrainStorage
{
    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        if (await store.GetAsync(KeyOf(stateName, grainId), cancellationToken).ConfigureAwait(false) is not { } entry)
        {
            Reset(grainState);
            return;
        }

        grainState.State = serializer.Deserialize<T>(new BinaryData(entry.Value));
        grainState.ETag = ETag.Of(entry.Revision);
        grainState.RecordExists = true;
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var value = serializer.Serialize(grainState.State).ToMemory();
        if (value.Length > QueueLimits.ValueBytesMax)
        {
            throw new OrleansException(
                $"state '{stateName}' of grain {grainId} has {value.Length} bytes, and Wetware stores at most {QueueLimits.ValueBytesMax}. "
                    + "The stored state is unchanged. Split it among several states or grains"
            );
        }

        var key = KeyOf(stateName, grainId);
        var revision = await store.TryPutAsync(key, value, ETag.ToRevision(grainState.ETag), cancellationToken).ConfigureAwait(false);
        grainState.ETag = revision > 0 ? ETag.Of(revision) : throw Conflict(stateName, grainId, grainState.ETag);
        grainState.RecordExists = true;
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var key = KeyOf(stateName, grainId);
        if (!await store.TryDeleteAsync(key, ETag.ToRevision(grainState.ETag), cancellationToken).ConfigureAwait(false))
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
