using System.Text;
using Wetware.Core;

namespace Wetware.Raft.Tests;

/// <summary>
/// A small group in one thread. Messages wait in a list, and pass a filter when they are delivered. Time passes only when the test says so.
/// Nodes persist and apply at once, unless they are told to wait.
/// </summary>
internal sealed class TestCluster
{
    private readonly Func<RaftConfig, RaftConfig> _configure;
    private readonly Dictionary<ulong, TestNode> _nodes = [];
    private readonly List<Message> _messages = [];

    public TestCluster(int size, Func<RaftConfig, RaftConfig>? configure = null, ConfState? config = null)
    {
        _configure = configure ?? (c => c);
        config ??= ConfState.OfVoters([.. Enumerable.Range(1, size).Select(id => new NodeId((ulong)id))]);
        for (var id = 1UL; id <= (ulong)size; id++)
        {
            Add(id, config);
        }
    }

    /// <summary>Whether a message is delivered. Called at delivery.</summary>
    public Func<Message, bool> Passes { get; set; } = static _ => true;

    public TestNode this[ulong id] => _nodes[id];

    public IEnumerable<TestNode> Nodes => _nodes.Values;

    public IReadOnlyList<Message> Messages => _messages;

    public IEnumerable<ulong> Leaders => _nodes.Values.Where(n => n.Raft.SoftState.Role == Role.Leader).Select(n => n.Id);

    /// <summary>Adds a node with a configuration, or an empty one.</summary>
    public TestNode Add(ulong id, ConfState? config)
    {
        var storage = new MemoryStorage();
        if (config is not null)
        {
            storage.Install(new(new(new(1), new(1), config), default));
        }

        return _nodes[id] = new(id, storage, _configure);
    }

    /// <summary>Crashes a node and restarts it from its persisted state.</summary>
    public void Restart(ulong id) => _nodes[id] = new(id, _nodes[id].Storage, _configure);

    /// <summary>Copies a node's disk.</summary>
    public MemoryStorage BackUp(ulong id)
    {
        var (storage, copy, entries) = (_nodes[id].Storage, new MemoryStorage(), new EntryBuffer());
        Assert.Equal(LogRead.Ok, storage.Snapshot(out var snapshot));
        copy.Install(snapshot!);
        if (storage.LastIndex > copy.LastIndex)
        {
            Assert.Equal(LogRead.Ok, storage.Entries(copy.LastIndex.Next, storage.LastIndex.Next, ulong.MaxValue, entries));
            copy.Append(entries.Span);
        }

        copy.SetHardState(storage.HardState);
        return copy;
    }

    /// <summary>Crashes a node and starts it again from a backup.</summary>
    public void Restore(ulong id, MemoryStorage backup) => _nodes[id] = new(id, backup, _configure);

    /// <summary>Isolates these nodes from the others, but not from each other.</summary>
    public void Cut(params ulong[] ids) => Passes = m => ids.Contains(m.From.Value) == ids.Contains(m.To.Value);

    public void Heal() => Passes = static _ => true;

    /// <summary>Campaigns and lets everything settle.</summary>
    public void Elect(ulong id)
    {
        _nodes[id].Raft.Campaign();
        Settle();
        Assert.Equal(Role.Leader, _nodes[id].Raft.SoftState.Role);
    }

    public StepResult Propose(ulong id, string command)
    {
        var result = _nodes[id].Raft.Propose(Encoding.UTF8.GetBytes(command));
        Settle();
        return result;
    }

    public void Change(ulong id, ConfChangeTransition transition, params ConfChangeSingle[] changes)
    {
        Assert.Equal(StepResult.Ok, _nodes[id].Raft.ProposeConfChange(new ConfChangeV2(transition, [.. changes], default)));
        Settle();
    }

    /// <summary>Ticks all nodes, or only one, and handles all messages after each tick.</summary>
    public void Tick(int count, ulong only = 0)
    {
        for (; count > 0; count--)
        {
            foreach (var node in _nodes.Values.Where(n => only == 0 || n.Id == only))
            {
                node.Raft.Tick();
            }

            Settle();
        }
    }

    public void Settle()
    {
        for (var round = 0; Collect() || _messages.Count > 0; round++)
        {
            Assert.True(round < 10_000, "the group never settles");
            Message[] batch = [.. _messages];
            _messages.Clear();
            foreach (var message in batch)
            {
                Deliver(message);
            }
        }
    }

    /// <summary>Does the work that the nodes ask for, without delivering messages. Returns whether there was any.</summary>
    public bool Collect()
    {
        var count = _messages.Count;
        var isBusy = false;
        foreach (var node in _nodes.Values)
        {
            isBusy |= node.Work(_messages);
        }

        return isBusy || _messages.Count > count;
    }

    public void Deliver(Message message)
    {
        if (Passes(message) && _nodes.TryGetValue(message.To.Value, out var node))
        {
            node.Raft.Step(message);
        }
    }

    /// <summary>Removes and returns waiting messages, for tests that deliver them themselves.</summary>
    public List<Message> Take(Func<Message, bool> which)
    {
        var taken = _messages.Where(which).ToList();
        _messages.RemoveAll(m => which(m));
        return taken;
    }
}
