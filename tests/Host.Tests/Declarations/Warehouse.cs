using System.Text.Json.Serialization;
using Wetware.Client;

namespace Wetware.Host.Tests.Declarations;

internal sealed class Shelves
{
    public Dictionary<string, int> Counts { get; } = [];
}

internal sealed class Warehouse : JsonMachine<Shelves, Parcel, string, int>
{
    public override int Query(string query) => State.Counts.GetValueOrDefault(query);

    protected override int Apply(Parcel command)
    {
        Publish("inspections", command, new() { Delay = TimeSpan.FromHours(1) });
        return State.Counts[command.Item] = Query(command.Item) + command.Count;
    }
}

[JsonSerializable(typeof(Shelves)), JsonSerializable(typeof(Parcel))]
internal sealed partial class AppJson : JsonSerializerContext;
