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

    public IEnumerable<Loss> FindLosses(Shape shape, object? state, Stream json, bool isGraph)
    {
        try
        {
            var loaded = JsonSerializer.Deserialize(json, (isGraph ? Graphs : Trees).GetTypeInfo(shape.Type));
            var losses = new FieldComparison(static _ => false).Compare(shape, state, loaded);
            return losses.Select(static loss =>
                loss with
                {
                    Problem = "would have another value in a replica of release 0.8",
                    Remedy = Remedy,
                }
            );
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return [new(LossKind.Damage, $"would not load in a replica of release 0.8 ({failure.Message})", Remedy)];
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
