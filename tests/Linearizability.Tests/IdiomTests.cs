using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>Correct classes that race on plain fields, as those of real libraries do, need no option.</summary>
public sealed class IdiomTests
{
    [Fact]
    public void A_call_sees_what_an_earlier_call_has_written_under_a_lock() =>
        Passes(Linearizable.Of(() => new Inbox()).Operation((Inbox inbox, int item) => inbox.Add(item)).Operation(inbox => inbox.Take()));

    [Fact]
    public void A_copy_is_published_by_its_reference() =>
        Passes(Linearizable.Of(() => new Listeners()).Operation((Listeners all, int id) => all.Add(id)).Operation(all => all.Sum()));

    [Fact]
    public void A_pool_may_take_an_object_back_with_a_plain_write() =>
        Passes(Linearizable.Of(() => new Pool()).Operation((Pool pool, int item) => pool.Use(item)));

    private sealed class Inbox
    {
        private readonly Queue<int> _items = new();
        private int _count;

        public void Add(int item)
        {
            lock (_items)
            {
                _items.Enqueue(item);
                _count++;
            }
        }

        public int? Take()
        {
            if (_count == 0)
            {
                return null;
            }

            lock (_items)
            {
                _count = Math.Max(0, _count - 1);
                return _items.TryDequeue(out var item) ? item : null;
            }
        }
    }

    private sealed class Listeners
    {
        private readonly Lock _gate = new();
        private int[] _ids = [];

        public void Add(int id)
        {
            lock (_gate)
            {
                var copy = new int[_ids.Length + 1];
                _ids.CopyTo(copy, 0);
                copy[^1] = id;
                _ids = copy;
            }
        }

        public int Sum()
        {
            var sum = 0;
            foreach (var id in _ids)
            {
                sum += id;
            }

            return sum;
        }
    }

    private sealed class Pool
    {
        private int[]? _spare;

        public int Use(int item)
        {
            var buffer = Interlocked.Exchange(ref _spare, null) ?? [0];
            var result = buffer[0] += item;
            buffer[0] = 0;
            _spare ??= buffer;
            return result;
        }
    }
}
