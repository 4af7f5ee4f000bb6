using Wetware.Core;
using Wetware.Queue.Storage;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>The eviction policy that chunks, pages of messages and leaves of keys share.</summary>
public sealed class LruListTests
{
    private const int Items = 40;

    [Fact]
    public void Items_are_in_the_order_of_their_first_use_since_an_addition()
    {
        var (random, lru, handles) = (new Prng(Property.Seed()), new LruList<int>(), new int[Items + 1]);
        var (model, used) = (new List<int>(), new HashSet<int>());
        for (var step = 0; step < 5000; step++)
        {
            var item = 1 + (int)random.Below(Items);
            switch (random.Below(4))
            {
                case 0:
                    lru.Remove(ref handles[item]);
                    model.Remove(item);
                    break;
                case 1 when !model.Contains(item):
                    lru.Add(ref handles[item], item, bytes: 10 * item);
                    model.Add(item);
                    used = [item];
                    break;
                default:
                    lru.Touch(handles[item]);
                    if (used.Add(item) && model.Remove(item))
                    {
                        model.Add(item);
                    }

                    break;
            }

            var order = new List<int>();
            for (var next = lru.Oldest; next != 0 && order.Count <= Items; next = lru.After(handles[next]))
            {
                order.Add(next);
            }

            Assert.Equal(model, order);
            Assert.Equal(10L * model.Sum(), lru.Bytes);
            Assert.InRange(handles.Max(), 0, Items);
        }
    }
}
