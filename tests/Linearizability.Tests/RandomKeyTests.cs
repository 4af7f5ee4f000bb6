using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>A collection with random keys is compared by its stable parts.</summary>
public sealed class RandomKeyTests
{
    [Theory]
    [InlineData("dictionary")]
    [InlineData("set")]
    [InlineData("sorted list")]
    [InlineData("sorted numbers")]
    [InlineData("words")]
    public void A_repeated_number_is_found(string show)
    {
        Assert.StartsWith("not linearizable", Fails(TestOf(isLocked: false)), StringComparison.Ordinal);
        Passes(TestOf(isLocked: true));

        Linearizable<Depot> TestOf(bool isLocked) =>
            Linearizable.Of(() => new Depot(isLocked)).Operation(depot => depot.Accept()).Operation(depot => Show(depot.List(), show));
    }

    private static object Show(List<Parcel> parcels, string show) =>
        show switch
        {
            "dictionary" => parcels.ToDictionary(parcel => parcel.Id),
            "set" => parcels.ToHashSet(),
            "sorted list" => parcels.OrderBy(parcel => parcel.Id).ToList(),
            "sorted numbers" => parcels.OrderBy(parcel => parcel.Id).Select(parcel => parcel.Number).ToList(),
            _ => parcels.Select(parcel => $"{parcel.Id:N}-{parcel.Number}").ToHashSet(StringComparer.Ordinal),
        };

    private sealed record Parcel(Guid Id, int Number);

    private sealed class Depot(bool isLocked)
    {
        private readonly List<Parcel> _parcels = [];

        public List<Parcel> List()
        {
            lock (_parcels)
            {
                return [.. _parcels];
            }
        }

        public void Accept() => Scenarios.Locked(isLocked ? _parcels : new object(), () =>
            {
                var number = List().Count + 1;
                Scenarios.Locked(_parcels, () => _parcels.Add(new(Guid.NewGuid(), number)));
            });
    }
}
