using Wetware.Core;
using Wetware.Raft.Tracking;
using Wetware.Testing;

namespace Wetware.Raft.Tests;

public sealed class InflightsTests
{
    [Theory]
    [InlineData(40, 1000)]
    [InlineData(1000, 100)]
    public void BehavesAsAListWithTwoLimits(int countMax, int bytesMax)
    {
        var (random, inflights, list) = (
            new Prng(Property.Seed()),
            new Inflights(countMax, (ulong)bytesMax),
            new List<(ulong Index, int Bytes)>()
        );
        for (var index = 1UL; index < 1000; index++)
        {
            if (inflights.IsFull || random.Chance(0.2))
            {
                var acknowledged = list.FirstOrDefault().Index + random.Below(3);
                inflights.FreeUpTo(new(acknowledged));
                list.RemoveAll(one => one.Index <= acknowledged);
            }
            else
            {
                list.Add((index, random.Between(0, 5)));
                inflights.Add(new(index), (ulong)list[^1].Bytes);
            }

            Assert.Equal(
                (list.Count, list.Count == countMax || list.Sum(one => one.Bytes) >= bytesMax),
                (inflights.Count, inflights.IsFull)
            );
        }
    }
}
