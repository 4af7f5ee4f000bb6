using System.Text;
using Wetware.Core;
using Wetware.Linearizability;
using Wetware.Raft.Driver;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Tests.Driver;

/// <summary>How a simulated group is set up.</summary>
internal sealed record SimSetup(ulong Seed, int Founders = 3, ulong SnapshotEntries = 20, int PaddingBytes = 0, int BatchBytes = 16 << 10);

/// <summary>Five hosts in virtual time, of which the first ones found a group. It records all calls, and judges them.</summary>
internal sealed class SimGroup
{
    public const int Size = 5;
    private const int RoundsPerTick = 4;
    private const int TimeoutTicks = 100;

    private readonly List<SimRequest> _history = [];
    private Prng _random;
    private long _now;

    public SimGroup(SimSetup setup, HashSet<string>? marks = null)
    {
        Setup = setup;
        Marks = marks ?? [];
        _random = new(setup.Seed);
        Network = new(_random.Next(), Marks);
        var addresses = Enumerable.Range(0, Size).Select(i => $"m{i}").ToArray();
        Hosts =
        [
            .. addresses.Select((address, i) => new SimHost(this, address, i < setup.Founders ? [.. addresses[..setup.Founders]] : [])),
        ];
        Array.ForEach(Hosts, host => host.Start());
    }

    public SimSetup Setup { get; }

    public ref Prng Random => ref _random;

    public SimNetwork Network { get; }

    public SimHost[] Hosts { get; }

    public List<long> Record { get; } = [];

    /// <summary>The rare events that have happened.</summary>
    public HashSet<string> Marks { get; }

    /// <summary>Whether the members have changed, so that an operator starts a member with a new folder without the first list.</summary>
    public bool HasOutdatedFounders { get; set; }

    public long Ticks { get; private set; }

    public SimHost? Leader => Array.Find(Hosts, host => host.Replica?.IsLeader == true);

    public SimHost[] Voters => [.. Hosts.Where(host => Leader?.Replica!.Voters.Contains(host.Address) == true)];

    public SimRequest? Propose(SimHost host, int key = 0, int extraBytes = 0)
    {
        var value = _history.Count + 1;
        return Submit(
            host,
            new(RequestKind.Command, Ledger.Command(key, value, extraBytes), Now)
            {
                Key = key,
                Value = value,
                Deadline = Ticks + TimeoutTicks,
            }
        );
    }

    public SimRequest? Read(SimHost host, int key = 0)
    {
        var machine = host.Machine;
        return Submit(
            host,
            new(RequestKind.Read, [], Now)
            {
                Key = key,
                Read = () => machine.Values[key],
                Deadline = Ticks + TimeoutTicks,
            }
        );
    }

    public SimRequest? Change(SimHost host, SimHost subject, bool adds) =>
        Submit(
            host,
            new(adds ? RequestKind.AddMember : RequestKind.RemoveMember, Encoding.ASCII.GetBytes(subject.Address), Now)
            {
                Deadline = Ticks + TimeoutTicks,
            }
        );

    /// <summary>Lets time pass. In each round, a random member gets a call with the given probability.</summary>
    public void Run(int ticks, double load = 0)
    {
        for (var round = 0; round < ticks * RoundsPerTick; round++)
        {
            if (round % RoundsPerTick == 0)
            {
                Ticks++;
                Array.ForEach(Hosts, host => host.Tick());
            }

            while (_random.Chance(load))
            {
                var (host, key) = (Hosts[_random.Below(Size)], _random.Between(0, Ledger.Keys - 1));
                if (host.Replica?.Voters.Contains(host.Address) == true)
                {
                    _ = _random.Chance(0.4) ? Read(host, key) : Propose(host, key, _random.Chance(0.1) ? _random.Between(0, 3000) : 0);
                }
            }

            foreach (var (to, frame) in Network.NextRound())
            {
                Array.Find(Hosts, host => host.Address == to)!.Use(replica => replica.Receive(frame));
            }

            Array.ForEach(Hosts, Pump);
        }
    }

    public void RunUntil(Func<bool> holds, string what)
    {
        for (var ticks = 0; !holds(); ticks++)
        {
            Assert.True(ticks < 600, $"the group never reaches this: {what}\n{Describe()}");
            Run(1);
        }
    }

    /// <summary>Waits for the end of a call, and returns its outcome.</summary>
    public CallOutcome Await(SimRequest? request)
    {
        RunUntil(() => request!.Outcome is not null, "the end of a call");
        return request!.Outcome!.Value;
    }

    /// <summary>Ends all faults, and waits until every member has the whole state, and serves.</summary>
    public void Settle()
    {
        Network.Heal();
        foreach (var host in Hosts)
        {
            host.Disarm();
            if (host.IsDamaged)
            {
                // Damage can hide in what a running member does not read.
                host.Kill(losesPower: false);
            }

            host.Start();
        }

        // Late copies of frames arrive, and changes of the members end.
        Run(2 * DriverLimits.SilenceTicks);
        RunUntil(() => Leader is { } leader && Await(Propose(leader)) == CallOutcome.Known, "a commit");
        foreach (var host in Voters)
        {
            RunUntil(() => !Voters.Contains(host) || Await(Propose(host)) == CallOutcome.Known, $"a commit on {host.Address}");
        }

        RunUntil(() => Leader is not null && Voters.All(host => host.Machine.Count == Record.Count), "equal states");
    }

    /// <summary>Checks the history, and that no dropped command was applied.</summary>
    public void Judge()
    {
        var calls = _history.Where(call => call.Kind is RequestKind.Command or RequestKind.Read).ToList();
        calls.ForEach(call => call.GiveUp());
        var applied = Record.ToHashSet();
        foreach (var call in calls.Where(call => call.Kind == RequestKind.Command))
        {
            Marks.Add($"a command is {call.Outcome}");
            Assert.False(
                call.Outcome == CallOutcome.Failed && applied.Contains(call.Value),
                $"the dropped command {call.Value} was applied"
            );
        }

        // The record tells what has become of each unknown command. If a copy has applied it, it has replaced the value before it, at some
        // time before the end. If none has, it has had no effect so far. Saying so keeps the search short.
        var end = Now();
        var keys = calls.Where(call => call.Kind == RequestKind.Command).ToDictionary(call => call.Value, call => call.Key);
        var replaced = Record.GroupBy(value => keys[value]).SelectMany(values => values.Zip(values.Prepend(0))).ToDictionary();
        var history = calls
            .Where(call => call.Outcome == CallOutcome.Known || applied.Contains(call.Value))
            .Select(call => new Operation<(int Key, long Value), long>(
                0,
                (call.Key, call.Value),
                call.Outcome == CallOutcome.Known ? call.Output : replaced[call.Value],
                call.Invoked,
                call.Outcome == CallOutcome.Known ? call.Returned : end,
                CallOutcome.Known
            ))
            .ToList();
        var swap = Model.Create<long, (int Key, long Value), long>(0, (state, call) => (call.Value == 0 ? state : call.Value, state)) with
        {
            PartitionKey = call => call.Key,
            IsReadOnly = call => call.Value == 0,
        };
        if (history.Exists(call => call.Outcome == CallOutcome.Known))
        {
            swap.Check(history).EnsureLinearizable();
        }
    }

    public string Describe() =>
        string.Join(
            '\n',
            Hosts.Select(host =>
                $"{host.Address}: leader {host.Replica?.Leader}, voters {string.Join(' ', host.Replica?.Voters ?? [])}, applied {host.Machine.Count}; "
                + $"{host.Replica?.Obstacle}; {host.Warnings.LastOrDefault()}"
            )
        );

    private static void Pump(SimHost host)
    {
        var turns = 0;
        do
        {
            Assert.True(turns++ < 10_000, "a replica has work for ever");
            host.Use(replica => replica.Pump());
        } while (!host.IsBlocked && host.Replica?.HasWork == true);
    }

    private long Now() => ++_now;

    private SimRequest? Submit(SimHost host, SimRequest request)
    {
        if (host.Replica is null)
        {
            return null;
        }

        _history.Add(request);
        host.Submit(request);
        return request;
    }
}
