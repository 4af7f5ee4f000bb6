using System.Collections.Concurrent;
using System.Threading.Channels;

namespace Wetware.Linearizability.Tests.Races;

/// <summary>A queue or a stack of positive numbers. Each of these is correct unless it is told to be broken.</summary>
internal interface IContainer
{
    void Put(int value);

    /// <summary>Returns zero, or waits, if it is empty.</summary>
    int Take();
}

/// <summary>Treiber's stack. To use nodes again brings the ABA problem.</summary>
internal sealed class AbaStack(bool isBroken) : IContainer
{
    private readonly ConcurrentQueue<Node> _free = new();
    private Node? _top;

    public void Put(int value)
    {
        var node = isBroken && _free.TryDequeue(out var used) ? used : new();
        node.Value = value;
        do
        {
            node.Next = _top;
        } while (!Swap(node.Next, node));
    }

    public int Take()
    {
        while (Volatile.Read(ref _top) is { } top)
        {
            if (Swap(top, top.Next))
            {
                var value = top.Value;
                _free.Enqueue(top);
                return value;
            }
        }

        return 0;
    }

    private bool Swap(Node? expected, Node? next) => Interlocked.CompareExchange(ref _top, next, expected) == expected;

    private sealed class Node
    {
        public int Value;
        public Node? Next;
    }
}

/// <summary>A slot is claimed before it is written, so a reader must wait for it.</summary>
internal sealed class RingBuffer(bool isBroken) : IContainer
{
    private readonly int[] _slots = new int[512];
    private int _head;
    private int _tail;

    public void Put(int value) => _slots[Interlocked.Increment(ref _tail) - 1] = value;

    public int Take()
    {
        for (var head = _head; head < _tail; head = _head)
        {
            if ((isBroken || Volatile.Read(ref _slots[head]) != 0) && Interlocked.CompareExchange(ref _head, head + 1, head) == head)
            {
                return _slots[head];
            }
        }

        return 0;
    }
}

/// <summary>The broken variant releases its lock while it grows beyond 32 items.</summary>
internal sealed class GrowingQueue(bool isBroken) : IContainer
{
    private readonly Lock _gate = new();
    private int[] _items = new int[32];
    private int _count;

    public void Put(int value)
    {
        lock (_gate)
        {
            if (_count == _items.Length)
            {
                int[] larger = [.. _items, .. new int[_count]];
                if (isBroken)
                {
                    _gate.Exit();
                    _gate.Enter();
                }

                _items = larger;
            }

            _items[_count++] = value;
        }
    }

    public int Take()
    {
        lock (_gate)
        {
            var value = _count == 0 ? 0 : _items[0];
            _count = Math.Max(0, _count - 1);
            Array.Copy(_items, 1, _items, 0, _count);
            return value;
        }
    }
}

/// <summary>The broken variant wakes a waiting consumer only for the first item.</summary>
internal sealed class MonitorQueue(bool isBroken) : IContainer
{
    private readonly Queue<int> _items = new();

    public void Put(int value)
    {
        lock (_items)
        {
            _items.Enqueue(value);
            if (!isBroken || _items.Count == 1)
            {
                Monitor.Pulse(_items);
            }
        }
    }

    public int Take()
    {
        lock (_items)
        {
            while (_items.Count == 0)
            {
                Monitor.Wait(_items);
            }

            return _items.Dequeue();
        }
    }
}

/// <summary>The broken variant spins on a count that it has read only once.</summary>
internal sealed class SpinningQueue(bool isBroken) : IContainer
{
    private readonly ConcurrentQueue<int> _items = new();

    public void Put(int value) => _items.Enqueue(value);

    public int Take()
    {
        var (wasEmpty, value) = (_items.IsEmpty, 0);
        SpinWait.SpinUntil(() => !(isBroken && wasEmpty) && _items.TryDequeue(out value));
        return value;
    }
}

/// <summary>The broken variant assumes that an item is still there after the channel has signalled it.</summary>
internal sealed class ChannelQueue(bool isBroken) : IContainer
{
    private readonly Channel<int> _items = Channel.CreateBounded<int>(1000);

    public void Put(int value) => _items.Writer.TryWrite(value);

    public int Take() => TakeAsync().Result;

    private async Task<int> TakeAsync()
    {
        await _items.Reader.WaitToReadAsync().ConfigureAwait(false);
        return _items.Reader.TryRead(out var value) || isBroken ? value : await _items.Reader.ReadAsync();
    }
}
