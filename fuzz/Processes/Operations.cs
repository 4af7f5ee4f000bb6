using System.Diagnostics;
using System.Globalization;
using Wetware.Core;
using Wetware.Protocol.Members;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// Applies operations to a cluster, one after another, chosen by a seed. After each one, all hosts run and all members are healthy. The
/// operations never destroy what a cluster needs, such as the disks of a majority.
/// </summary>
internal sealed class Operations
{
    private const int PauseMillisecondsMax = 1_500;

    /// <summary>The longest random duration of a fault. It is longer than any election takes.</summary>
    private const int AwayMillisecondsMax = 8_000;

    private const int HostsMax = 5;

    /// <summary>How long every client may take to write again when a majority is healthy.</summary>
    private static readonly TimeSpan s_progress = TimeSpan.FromSeconds(30);

    /// <summary>How long the cluster may take to notice a lost host and replace it.</summary>
    private static readonly TimeSpan s_replacement = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_insistence = TimeSpan.FromSeconds(1);

    private readonly Cluster _cluster;
    private readonly Gaps _gaps;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Func<Task>[] _kinds;
    private readonly CancellationToken _end;
    private Prng _random;

    // The spare host that runs copies of other hosts' data folders.
    private RealHost? _clone;

    /// <param name="cluster">The cluster. All its hosts must run.</param>
    /// <param name="gaps">Records how long the clients could not write.</param>
    /// <param name="seed">The seed for all random choices.</param>
    /// <param name="end">Cancels the run.</param>
    public Operations(Cluster cluster, Gaps gaps, ulong seed, CancellationToken end)
    {
        (_cluster, _gaps, _random, _end) = (cluster, gaps, new Prng(seed), end);
        _kinds =
        [
            () => KillAsync(1),
            () => KillAsync(_cluster.Hosts.Count / 2),
            () => KillAsync(_cluster.Hosts.Count),
            KillLeaderAsync,
            KillLeaderAsync,
            StopLeaderAsync,
            StopLeaderAsync,
            StopToDeathAsync,
            WipeAsync,
            DamageAsync,
            DamageAsync,
            PutBackAsync,
            PutBackAsync,
            CloneAsync,
            CloneAsync,
            ReplaceHostAsync,
            RemoveAsync,
            TransferAsync,
            .. Enumerable.Repeat(MoveGroupAsync, cluster.Groups > 1 ? 3 : 0),
            .. _cluster.Network is null ? Array.Empty<Func<Task>>() : [CutAsync, CutAsync, FillAsync],
            .. RealHost.HasClocks ? [SetClockAsync] : Array.Empty<Func<Task>>(),
        ];
    }

    /// <returns>The number of operations.</returns>
    public async Task<int> RunAsync(TimeSpan time, bool isOnlyDamage = false)
    {
        var (count, kinds) = (0, isOnlyDamage ? [DamageAsync] : _kinds);
        while (_clock.Elapsed < time)
        {
            await Task.Delay((int)_random.Below(PauseMillisecondsMax), _end).ConfigureAwait(false);
            await kinds[(int)_random.Below((ulong)kinds.Length)]().ConfigureAwait(false);
            var done = _clock.Elapsed;
            await _gaps.ProgressAsync(s_progress, _end).ConfigureAwait(false);
            var progress = _clock.Elapsed - done;
            await _cluster.SettledAsync(_end).ConfigureAwait(false);
            var order = _clock.Elapsed - done;
            Say($"  all write after {progress.TotalSeconds:0.0} s, in order after {order.TotalSeconds:0.0} s");
            _gaps.Enter("nothing");
            count++;
        }

        return count;
    }

    private async Task KillAsync(int count)
    {
        var first = (int)_random.Below((ulong)_cluster.Hosts.Count);
        var chosen = Enumerable.Range(first, count).Select(i => _cluster.Hosts[i % _cluster.Hosts.Count]).ToArray();
        Say(
            $"kill {Names(chosen)}",
            count == 1 ? "one killed"
                : count == _cluster.Hosts.Count ? "all killed"
                : "several killed"
        );
        Array.ForEach(chosen, static host => host.Kill());
        await AwayAsync().ConfigureAwait(false);
        Array.ForEach(chosen, host => _cluster.Start(host));
    }

    private async Task KillLeaderAsync()
    {
        var leader = await _cluster.LeaderAsync(_end).ConfigureAwait(false);
        Say($"kill {leader.Number}, which leads", "leader killed");
        leader.Kill();
        await _gaps.ProgressAsync(s_progress, _end).ConfigureAwait(false);
        _cluster.Start(leader);
    }

    private async Task StopLeaderAsync()
    {
        var leader = await _cluster.LeaderAsync(_end).ConfigureAwait(false);
        Say($"stop {leader.Number}, which leads", "leader stopped");
        leader.Stop();
        await AwayOrProgressAsync().ConfigureAwait(false);
        Say($"wake {leader.Number}");
        leader.Continue();
    }

    /// <summary>Pauses a host, and kills it while it is paused.</summary>
    private async Task StopToDeathAsync()
    {
        var host = Choose();
        Say($"stop {host.Number} and kill it", "one stopped");
        host.Stop();
        await AwayAsync().ConfigureAwait(false);
        host.Kill();
        _cluster.Start(host);
    }

    private async Task CutAsync()
    {
        var leader = await _cluster.LeaderAsync(_end).ConfigureAwait(false);
        var others = _cluster.Hosts.Where(host => host != leader).ToArray();
        Say($"cut {leader.Number}, which leads, from {Names(others)}", "leader cut off");
        Array.ForEach(others, other => _cluster.Network!.Cut(leader.Number, other.Number));
        await AwayOrProgressAsync().ConfigureAwait(false);
        Say("mend the network");
        Array.ForEach(others, other => _cluster.Network!.Mend(leader.Number, other.Number));
    }

    /// <summary>A host loses its disk, and restarts with an empty one.</summary>
    private async Task WipeAsync()
    {
        var host = Choose();
        Say($"wipe the disk of {host.Number}", "a disk wiped");
        host.Kill();
        host.Wipe();
        await AwayAsync().ConfigureAwait(false);
        _cluster.Start(host);
    }

    private async Task DamageAsync()
    {
        var host = Choose();
        host.Kill();
        Say($"damage the disk of {host.Number}: {DiskDamage.Apply(host.Data, ref _random)}", "a disk damaged");
        await AwayOrProgressAsync().ConfigureAwait(false);
        _cluster.Start(host);
    }

    /// <summary>Copies the disk of a host, or restores the older copies on a minority of the hosts.</summary>
    private async Task PutBackAsync()
    {
        var copied = _cluster.Hosts.FindAll(static host => host.HasCopy);
        // A placement group has three voters, however many hosts there are.
        if (copied.Count < (_cluster.Groups > 1 ? 1 : (_cluster.Hosts.Count - 1) / 2))
        {
            var host = Choose(copied);
            Say($"copy the disk of {host.Number}", "a disk copied");
            host.Kill();
            host.MakeCopy();
            _cluster.Start(host);
            return;
        }

        Say($"put older copies of their disks back in {Names(copied)}", "an old copy put back");
        copied.ForEach(static host => host.Kill());
        // Wait until the other hosts have committed a write alone. Then they have everything that the killed hosts acknowledged.
        await _gaps.ProgressAsync(s_progress, _end).ConfigureAwait(false);
        copied.ForEach(static host => host.PutCopyBack());
        if (_random.Chance(0.5))
        {
            Say("restart all others too");
            _cluster.Hosts.Except(copied).ToList().ForEach(static host => host.Kill());
        }

        _cluster.Hosts.FindAll(static host => !host.IsUp).ForEach(host => _cluster.Start(host));
    }

    /// <summary>
    /// Starts a second node from a copy of a host's disk, at the same time as the original node or later. Sometimes the two cannot reach
    /// each other. One of them must stop.
    /// </summary>
    private async Task CloneAsync()
    {
        var (host, clone) = (Choose(), _clone ??= _cluster.AddSpare());
        var (isTogether, isCut) = (_random.Chance(0.5), _cluster.Network is not null && _random.Chance(0.5));
        var circumstances = (isTogether ? " at the same time" : "") + (isCut ? ", cut off from it" : "");
        Say($"start a copy of {host.Number} as {clone.Number}{circumstances}", "a copy started");
        host.Kill();
        host.CloneTo(clone);
        _cluster.Start(host);
        if (!isTogether)
        {
            await _cluster.SettledAsync(_end).ConfigureAwait(false);
        }

        if (isCut)
        {
            _cluster.Network!.Cut(host.Number, clone.Number);
        }

        _cluster.Start(clone);
        await UntilOneHasEndedAsync(host, clone).ConfigureAwait(false);
        clone.Bury();
        clone.Wipe();
        if (isCut)
        {
            _cluster.Network!.Mend(host.Number, clone.Number);
        }

        if (host.HasEnded)
        {
            host.Bury();
            _cluster.Start(host);
        }
    }

    private async Task UntilOneHasEndedAsync(RealHost host, RealHost clone)
    {
        for (var clock = Stopwatch.StartNew(); !host.HasEnded && !clone.HasEnded; )
        {
            if (clock.Elapsed > s_progress)
            {
                throw new ProcessFailure($"{s_progress.TotalSeconds} s later, both {host.Number} and its copy are running");
            }

            await Task.Delay(s_insistence / 10, _end).ConfigureAwait(false);
        }

        Say($"  {(clone.HasEnded ? clone : host).Number} has ended");
    }

    /// <summary>A host is lost permanently, and a new one replaces it. The operator does not wait until the cluster reacts.</summary>
    private async Task ReplaceHostAsync()
    {
        var views = await _cluster.SettledAsync(_end).ConfigureAwait(false);
        var place = (int)_random.Below((ulong)views.Length);
        var lost = _cluster.Hosts[place];
        Say($"lose {lost.Number} for good", "a host replaced");
        _cluster.Hosts.Remove(lost);
        lost.Kill();
        lost.Wipe();
        await AwayAsync().ConfigureAwait(false);
        Say($"{_cluster.Add().Number} comes in its place");
        for (var clock = Stopwatch.StartNew(); await RoleAsync(views[place].Node).ConfigureAwait(false) is { } role; )
        {
            if (clock.Elapsed > s_replacement)
            {
                throw new ProcessFailure($"{s_replacement.TotalSeconds} s later {lost.Number} is still a member");
            }

            // The cluster must first notice the loss, and the new member must catch up.
            await OrderAsync(role == MemberRole.Voter ? ["replace", "--dead"] : ["remove", $"{views[place].Node}"]).ConfigureAwait(false);
            await Task.Delay(s_insistence, _end).ConfigureAwait(false);
        }
    }

    private async Task RemoveAsync()
    {
        if (_cluster.Hosts.Count < HostsMax && _random.Chance(0.5))
        {
            Say($"add host {_cluster.Add().Number}", "a host added");
            return;
        }

        var views = await _cluster.SettledAsync(_end).ConfigureAwait(false);
        var place = (int)_random.Below((ulong)views.Length);
        var host = _cluster.Hosts[place];
        var members = await _cluster.MembersAsync().ConfigureAwait(false);
        var peer = members.First(member => member.Node == views[place].Node).Peer.ToString();
        Say($"remove {host.Number}{(views[place].IsLeader ? ", which leads" : "")}, and add it again", "a member removed");
        await OrderAsync("remove", peer).ConfigureAwait(false);
        await AwayAsync().ConfigureAwait(false);
        await OrderAsync("add", peer).ConfigureAwait(false);
        await OrderAsync("promote", peer).ConfigureAwait(false);
    }

    private async Task TransferAsync()
    {
        var views = await _cluster.SettledAsync(_end).ConfigureAwait(false);
        var to = views[0].Voters[(int)_random.Below((ulong)views[0].Voters.Length)];
        Say($"make {_cluster.Hosts[Array.FindIndex(views, view => view.Node == to)].Number} the leader", "leadership handed over");
        await OrderAsync("transfer", to.ToString()).ConfigureAwait(false);
    }

    /// <summary>Moves or splits the group of one of the queues, and kills a host meanwhile.</summary>
    private async Task MoveGroupAsync()
    {
        var names = Array.ConvertAll(await _cluster.SettledAsync(_end).ConfigureAwait(false), static view => view.Node.ToString());
        _random.Shuffle<string>(names);
        var queue = _random.Chance(0.5) ? Clients.Queue : Clients.Other;
        var group = $"{await _cluster.GroupOfAsync(queue, _end).ConfigureAwait(false)}";
        string[] order = _random.Chance(0.5) ? ["group", "move", group, .. names[..3]] : ["group", "split", group, queue, "--yes"];
        var moving = WwCommand.RunAsync(_cluster.Addresses, order);
        await Task.Delay((int)_random.Below(2 * PauseMillisecondsMax), _end).ConfigureAwait(false);
        await KillAsync(1).ConfigureAwait(false);
        Say($"  ww {string.Join(' ', order)}: {await moving.ConfigureAwait(false) ?? "done"}");
    }

    private async Task FillAsync()
    {
        var host = Choose();
        if (host.CanFill)
        {
            Say($"fill the disk of {host.Number}", "a disk full");
            host.Fill();
            await AwayOrProgressAsync().ConfigureAwait(false);
            Say($"make room on {host.Number}");
            host.Free();
        }
    }

    /// <summary>The clock of a running node jumps by hours, and back.</summary>
    private async Task SetClockAsync()
    {
        var (host, offset) = (Choose(), _random.Chance(0.5) ? "+5h" : "-5h");
        Say($"start {host.Number} with a clock that can be set", "one killed");
        host.Kill();
        _cluster.Start(host, hasClock: true);
        await _cluster.SettledAsync(_end).ConfigureAwait(false);
        Say($"set the clock of {host.Number} to {offset}", "a clock set");
        host.SetClock(offset);
        await AwayOrProgressAsync().ConfigureAwait(false);
        Say($"set the clock of {host.Number} right");
        host.SetClock("+0");
        await AwayOrProgressAsync().ConfigureAwait(false);
        host.Kill();
        _cluster.Start(host);
    }

    /// <summary>Runs a <c>ww member</c> command, like an operator. The cluster is allowed to refuse it.</summary>
    private async Task OrderAsync(params string[] order)
    {
        var refusal = await WwCommand.RunAsync(_cluster.Addresses, ["member", .. order]).ConfigureAwait(false);
        Say($"  ww member {string.Join(' ', order)}: {refusal ?? "done"}");
    }

    /// <summary>The role of a node in the group; null if it is not a member. If the role is unknown, returns voter.</summary>
    private async Task<MemberRole?> RoleAsync(NodeId node)
    {
        try
        {
            var members = await _cluster.MembersAsync().ConfigureAwait(false);
            return members.FirstOrDefault(member => member.Node == node)?.Role;
        }
        catch (WetwareException)
        {
            return MemberRole.Voter;
        }
    }

    private RealHost Choose() => Choose([]);

    private RealHost Choose(List<RealHost> except)
    {
        var hosts = _cluster.Hosts.FindAll(host => !except.Contains(host));
        return hosts[(int)_random.Below((ulong)hosts.Count)];
    }

    private Task AwayAsync() => Task.Delay((int)_random.Below(AwayMillisecondsMax), _end);

    /// <summary>Chooses at random: either waits for a random time, or waits until every client has written despite the fault.</summary>
    private Task AwayOrProgressAsync() => _random.Chance(0.5) ? AwayAsync() : _gaps.ProgressAsync(s_progress, _end);

    private void Say(string what, string? fault = null)
    {
        if (fault is not null)
        {
            _gaps.Enter(fault);
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{_clock.Elapsed.TotalSeconds, 6:0.0} s  {what}"));
    }

    private static string Names(IEnumerable<RealHost> hosts) => string.Join(", ", hosts.Select(static host => host.Number));
}
