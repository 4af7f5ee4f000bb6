using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization.Snapshots;

namespace Wetware.Client.Serialization.Released;

/// <summary>
/// Shows what a replica of release 0.8 would make of a snapshot. It restores less than this build, so a follower of that release could
/// diverge by a snapshot that is whole here. Safe for concurrent use.
/// </summary>
internal sealed class Level9Reader(SnapshotContracts contracts, Level9Messages shapes) : IEarlierReader
{
    private const string Remedy = "run 'ww upgrade finalize'";

    private JsonSerializerOptions Trees => field ??= contracts.OptionsWith(null, Modify);

    private JsonSerializerOptions Graphs => field ??= contracts.OptionsWith(ReferenceHandler.Preserve, Modify);

    public Loss? FindLoss(Shape shape, object? state, Stream json, bool isGraph)
    {
        try
        {
            var loaded = JsonSerializer.Deserialize(json, (isGraph ? Graphs : Trees).GetTypeInfo(shape.Type));
            return new FieldComparison(isState: true).Compare(shape, state, loaded) is { } loss
                ? new("would have another value in a replica of release 0.8", Remedy) { Path = loss.Path }
                : null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return new($"would not load in a replica of release 0.8 ({failure.Message})", Remedy);
        }
    }

    private void Modify(JsonTypeInfo type)
    {
        if (Nullable.GetUnderlyingType(type.Type) is null)
        {
            new Level9Contract(type, shapes.ShapeOf(type.Type), isSnapshot: true).Apply();
        }
    }
}
